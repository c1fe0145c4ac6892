using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Pki;

/// <summary>Whether credentials can be used, and whether new ones can be issued.</summary>
internal static class CredentialChecks
{
    /// <summary>Whether both files exist, and are a certificate and its key. A power cut can fall between their renewals.</summary>
    public static bool IsPair(string certificate, string key) =>
        File.Exists(certificate) && File.Exists(key) && Loads(() => X509Certificate2.CreateFromPemFile(certificate, key));

    /// <summary>Whether the file exists, and is a kubeconfig whose client certificate, if it has one, comes with its key.</summary>
    public static bool IsKubeconfig(string file) => File.Exists(file) && Loads(() =>
        KubeConfigFile.Load(file) is { ClientCertificate: { } certificate } config
            ? X509Certificate2.CreateFromPem(certificate.Read(), config.ClientKey?.Read())
            : null);

    /// <summary>A certificate that is dated by such a clock would replace a good one, and be refused once the clock is right.</summary>
    /// <exception cref="ClusterException">The time is outside the life of the authority.</exception>
    public static void RequireClock(X509Certificate2 authority, TimeProvider time)
    {
        var (now, start, end) = (time.GetUtcNow().UtcDateTime, authority.NotBefore.ToUniversalTime(), authority.NotAfter.ToUniversalTime());
        if (now >= start && now < end) return;
        throw new ClusterException($"the clock of this machine shows {now:u}, which is "
            + (now < start ? $"before the start of the cluster's authority ({start:u})" : $"after the end of the cluster's authority ({end:u})")
            + ", so no certificate is issued; set the clock, for example with `timedatectl set-ntp true`");
    }

    private static bool Loads(Func<X509Certificate2?> load)
    {
        try
        {
            load()?.Dispose();
            return true;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or KubeConfigException or FormatException)
        {
            return false;
        }
    }
}
