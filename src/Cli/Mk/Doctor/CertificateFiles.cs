using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>A certificate or a kubeconfig of the state folder.</summary>
/// <param name="Name">As <c>mk certs check-expiration</c> lists it.</param>
/// <param name="Damaged">The file that cannot be used, which may be the key; null if there is none. The dates are then unknown.</param>
internal sealed record CertificateFile(string Name, DateTimeOffset Start, DateTimeOffset End, string? Damaged = null)
{
    /// <summary>Whether it stands for the whole folder <c>pki</c>, which is gone or empty.</summary>
    public bool IsLostFolder { get; init; }

    public bool IsAuthority => Name is "ca" or "etcd-ca" or "front-proxy-ca";
}

/// <summary>Reads each certificate with its key, so that a damaged file is a fact and not an error.</summary>
internal static class CertificateFiles
{
    /// <summary>Files that this user may not read are left out.</summary>
    public static List<CertificateFile> Read(ClusterPaths paths) =>
    [
        .. Find(paths.Conf, "*.conf", SearchOption.TopDirectoryOnly).Select(file => Read(Path.GetFileName(file), file))
            .Concat(Find(paths.Pki, "*.crt", SearchOption.AllDirectories)
                .Select(file => Read(Path.ChangeExtension(Path.GetRelativePath(paths.Pki, file), null).Replace('/', '-'), file)))
            .OfType<CertificateFile>(),
        .. IsLost(paths) ? (CertificateFile[])[new("ca", default, default, paths.Pki) { IsLostFolder = true }] : [],
    ];

    private static bool IsLost(ClusterPaths paths) =>
        File.Exists(paths.AdminKubeconfig) && Find(paths.Pki, "*.key", SearchOption.TopDirectoryOnly) is [];

    private static string[] Find(string folder, string pattern, SearchOption depth) =>
        Directory.Exists(folder) ? [.. Directory.GetFiles(folder, pattern, depth).Order(StringComparer.Ordinal)] : [];

    private static CertificateFile? Read(string name, string file)
    {
        CertificateFile? found = null;
        try
        {
            var text = File.ReadAllText(file);
            var config = Path.GetExtension(file) == ".conf" ? KubeConfigFile.Load(file) : null;
            var pem = config is null ? text : config.ClientCertificate?.Read();
            using var certificate = X509Certificate2.CreateFromPem(pem);
            found = new CertificateFile(name, certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
            if (config is null) file = Path.ChangeExtension(file, ".key");
            // A worker has the authority's certificate without its key, and users may add those of other authorities.
            if (!File.Exists(file) && certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(e => e.CertificateAuthority))
                return found;
            X509Certificate2.CreateFromPem(pem, config is null ? File.ReadAllText(file) : config.ClientKey?.Read()).Dispose();
            return found;
        }
        catch (UnauthorizedAccessException)
        {
            return found;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or KubeConfigException or IOException or FormatException)
        {
            return new CertificateFile(name, default, default, file);
        }
    }
}
