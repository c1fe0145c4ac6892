using System.Security.Cryptography;
using System.Text;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Content digests: <c>sha256:</c> and 64 hexadecimal digits.</summary>
public static class Digests
{
    private const string Prefix = "sha256:";

    public static string Of(ReadOnlySpan<byte> content) => Prefix + Convert.ToHexStringLower(SHA256.HashData(content));

    public static string Of(string text) => Of(Encoding.UTF8.GetBytes(text));

    public static string Of(IncrementalHash hash) => Prefix + Convert.ToHexStringLower(hash.GetCurrentHash());

    public static string Valid(string? text) =>
        text?.Split(':') is ["sha256", { Length: 64 } digits] && digits.All(char.IsAsciiHexDigitLower)
            ? text
            : throw new InvalidDataException("a digest is missing or invalid; only sha256 is supported");

    /// <summary>Does not report the actual digest: a registry can redirect to any server that the node can reach.</summary>
    public static void Expect(string expected, string actual)
    {
        if (actual != expected) throw new InvalidDataException($"the content from the registry does not match the digest {expected}");
    }
}
