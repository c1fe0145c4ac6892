using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Pki;

/// <param name="Name">As kubeadm names it: the file without its folder and extension, or the name of a kubeconfig.</param>
/// <param name="Authority">Who signed it; null for an authority.</param>
public sealed record IssuedFile(string Name, DateTimeOffset Expires, string? Authority)
{
    /// <summary>From when it is valid.</summary>
    public DateTimeOffset Issued { get; init; }
}

/// <summary>Lists the certificates of a cluster, those in kubeconfigs included.</summary>
public static class CertificateInventory
{
    public static IReadOnlyList<IssuedFile> Read(ClusterPaths paths)
    {
        var kubeconfigs = Directory.GetFiles(paths.Conf, "*.conf").Order(StringComparer.Ordinal)
            .Select(f => Of(Path.GetFileName(f), f, () => KubeConfigFile.Load(f).ClientCertificate?.Read()));
        var files = Directory.GetFiles(paths.Pki, "*.crt", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(f => Of(Path.GetRelativePath(paths.Pki, f).Replace(".crt", "", StringComparison.Ordinal).Replace('/', '-'),
                f, () => File.ReadAllText(f)));
        return [.. kubeconfigs, .. files];
    }

    private static IssuedFile Of(string name, string file, Func<string?> read)
    {
        try
        {
            return Of(name, read() ?? "");
        }
        catch (CryptographicException e)
        {
            throw new CryptographicException($"{file} is damaged: it holds no certificate; `mk up` writes it again", e);
        }
    }

    private static IssuedFile Of(string name, string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        var isAuthority = certificate.Subject == certificate.Issuer;
        return new IssuedFile(name, certificate.NotAfter.ToUniversalTime(),
            isAuthority ? null : certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: true))
        {
            Issued = certificate.NotBefore.ToUniversalTime(),
        };
    }
}
