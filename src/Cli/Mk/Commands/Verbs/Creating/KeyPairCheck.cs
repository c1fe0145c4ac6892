using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary>Checks the files of a TLS Secret, because the server accepts any bytes.</summary>
internal static class KeyPairCheck
{
    private const string RsaOid = "1.2.840.113549.1.1.1";
    private const string EllipticCurveOid = "1.2.840.10045.2.1";

    /// <returns>What is wrong, in Go's words; null if nothing is.</returns>
    public static string? Problem(byte[] certificate, byte[] key)
    {
        var (certificateText, keyText) = (Encoding.UTF8.GetString(certificate), Encoding.UTF8.GetString(key));
        var (certificates, keys) = (Labels(certificateText), Labels(keyText));
        if (certificates.Count == 0) return "failed to find any PEM data in certificate input";
        if (!certificates.Contains("CERTIFICATE"))
        {
            return certificates.TrueForAll(IsKey)
                ? "failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched"
                : "failed to find \"CERTIFICATE\" PEM block in certificate input";
        }

        if (keys.Count == 0) return "failed to find any PEM data in key input";
        if (keys.Exists(IsKey)) return Mismatch(certificateText, keyText);
        return keys.Contains("CERTIFICATE")
            ? "found a certificate rather than a key in the PEM for the private key"
            : "failed to find PEM block with type ending in \"PRIVATE KEY\" in key input";
    }

    /// <summary>Other kinds of keys, such as Ed25519, are accepted unchecked, because .NET cannot read them.</summary>
    private static string? Mismatch(string certificate, string key)
    {
        var problem = "failed to parse the certificate";
        try
        {
            using var alone = X509Certificate2.CreateFromPem(certificate);
            problem = "private key does not match public key";
            if (alone.GetKeyAlgorithm() is RsaOid or EllipticCurveOid) X509Certificate2.CreateFromPem(certificate, key).Dispose();
            return null;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return problem;
        }
    }

    private static bool IsKey(string label) => label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);

    private static List<string> Labels(string text)
    {
        List<string> labels = [];
        for (; PemEncoding.TryFind(text, out var block); text = text[block.Location.End..]) labels.Add(text[block.Label]);
        return labels;
    }
}
