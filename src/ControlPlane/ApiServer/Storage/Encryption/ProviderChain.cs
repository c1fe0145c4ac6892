using System.Security.Cryptography;
using System.Text;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>The providers of a resource. The first one encrypts; the prefix of a stored value selects those that may decrypt it.</summary>
/// <param name="providers">Null stands for <c>identity</c>, which does not encrypt.</param>
internal sealed class ProviderChain(IReadOnlyList<IEncryptionProvider?> providers)
{
    private readonly (byte[] Prefix, IEncryptionProvider Provider)[] _readers =
        [.. providers.OfType<IEncryptionProvider>().Select(p => (Encoding.UTF8.GetBytes(p.Prefix), p))];

    /// <summary>For resources that the configuration does not name.</summary>
    public static ProviderChain Identity { get; } = new([null]);

    public IReadOnlyList<IEncryptionProvider?> Providers => providers;

    /// <summary>What <see cref="Plaintext.Key"/> is for a value that is written now.</summary>
    public string CurrentKey => providers[0]?.CurrentKey ?? "";

    public static bool IsEncrypted(ReadOnlySpan<byte> value) => value.StartsWith("k8s:enc:"u8);

    /// <exception cref="CryptographicException">There is no key.</exception>
    public async ValueTask<byte[]> EncryptAsync(byte[] plain, string path, CancellationToken cancellationToken)
    {
        if (providers[0] is not { } writer) return plain;
        byte[] data = await writer.EncryptAsync(plain, Encoding.UTF8.GetBytes(path), cancellationToken);
        return [.. _readers[0].Prefix, .. data];
    }

    /// <summary>To be awaited before <see cref="Decrypt"/>. Never fails.</summary>
    public Task FetchKeyAsync(ReadOnlySpan<byte> value)
    {
        foreach (var (prefix, provider) in _readers)
            if (value.StartsWith(prefix))
                return provider.FetchKeyAsync(value[prefix.Length..]);
        return Task.CompletedTask;
    }

    /// <summary>The prefix of the first provider that the value belongs to, for metrics.</summary>
    public string PrefixOf(ReadOnlySpan<byte> value)
    {
        foreach (var (prefix, provider) in _readers)
            if (value.StartsWith(prefix))
                return provider.Prefix;
        return IsEncrypted(value) ? "unknown" : "identity";
    }

    /// <exception cref="CryptographicException">No provider can decrypt the value.</exception>
    public Plaintext Decrypt(ReadOnlyMemory<byte> value, ReadOnlySpan<byte> path)
    {
        if (!IsEncrypted(value.Span))
            return providers.Contains(null)
                ? new Plaintext(value, "")
                : throw new CryptographicException("the value is not encrypted, and the provider identity is not configured");
        CryptographicException? failure = null;
        foreach (var (prefix, provider) in _readers)
        {
            try
            {
                if (value.Span.StartsWith(prefix)) return provider.Decrypt(value.Span[prefix.Length..], path);
            }
            catch (CryptographicException e)
            {
                failure ??= e; // names may contain colons, so that one prefix can begin with another
            }
        }
        throw failure
            ?? new CryptographicException("no matching prefix found: the key of the value is not in --encryption-provider-config");
    }
}
