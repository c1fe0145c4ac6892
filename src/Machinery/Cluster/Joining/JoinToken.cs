using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>What a machine needs to join: <c>mk1:PIN:ID.SECRET</c>, followed by <c>:KEY</c> for the control plane. It is not a record, so
/// that no message prints it by accident.</summary>
public sealed partial class JoinToken
{
    private const string Alphabet = "abcdefghijklmnopqrstuvwxyz0123456789";

    private JoinToken(string pin, string id, string secret, string? key) => (Pin, Id, Secret, Key) = (pin, id, secret, key);

    /// <summary>The SHA-256 of the public key of the cluster's authority, as in kubeadm's <c>--discovery-token-ca-cert-hash</c>.</summary>
    public string Pin { get; }

    /// <summary>The public half of the bootstrap token.</summary>
    public string Id { get; }

    public string Secret { get; }

    /// <summary>Decrypts the cluster's keys. It is never sent, nor stored in the cluster. Null in a worker's token.</summary>
    public string? Key { get; }

    /// <summary>The bootstrap token, as the API server takes it.</summary>
    public string Bearer => $"{Id}.{Secret}";

    public string Text => $"mk1:{Pin}:{Bearer}" + (Key is null ? "" : $":{Key}");

    public static JoinToken Create(string authorityPem, bool isForControlPlane) => new(PinOf(authorityPem),
        RandomNumberGenerator.GetString(Alphabet, 6), RandomNumberGenerator.GetString(Alphabet, 16),
        isForControlPlane ? Pki.ClusterKeys.NewKey() : null);

    /// <exception cref="ClusterException">It is not a token.</exception>
    public static JoinToken Parse(string text) => Pattern().Match(text.Trim()) is { Success: true, Groups: var parts }
        ? new(parts[1].Value, parts[2].Value, parts[3].Value, parts[4].Success ? parts[4].Value : null)
        : throw new ClusterException("the token is incomplete or mistyped; copy the whole word that begins with mk1: "
            + "from the output of `mk init` or `mk token create`");

    /// <exception cref="CryptographicException">The text has no certificate.</exception>
    public static string PinOf(string authorityPem)
    {
        using var authority = X509Certificate2.CreateFromPem(authorityPem);
        return Convert.ToHexStringLower(SHA256.HashData(authority.PublicKey.ExportSubjectPublicKeyInfo()));
    }

    /// <summary>The pinned certificate of a bundle, alone. A false server could send the true authority along with its own.</summary>
    /// <returns>Null if the bundle does not have it.</returns>
    public string? FindAuthority(string bundlePem)
    {
        var bundle = new X509Certificate2Collection();
        bundle.ImportFromPem(bundlePem);
        return bundle.Select(c => c.ExportCertificatePem() + "\n").FirstOrDefault(pem => PinOf(pem) == Pin);
    }

    [GeneratedRegex(@"\Amk1:([0-9a-f]{64}):([a-z0-9]{6})\.([a-z0-9]{16})(?::([0-9a-f]{32}))?\z")]
    private static partial Regex Pattern();
}
