using System.Security.Cryptography;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Testing.Host.Credentials;

/// <summary>The certificates, keys and kubeconfigs of a cluster, in the files that <c>mk up</c> uses.</summary>
internal static class ClusterCredentials
{
    private const string HostUser = "system:mk-testing-host";

    /// <summary>Keeps the files that exist.</summary>
    public static void Ensure(ClusterPaths paths, string server)
    {
        paths.CreateFolders();
        if (!File.Exists(paths.PkiFile("sa.key")))
        {
            // Generating an RSA key would take as long as the rest of the start.
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            PemFiles.WritePublic(paths.PkiFile("sa.pub"), key.ExportSubjectPublicKeyInfoPem() + "\n");
            PemFiles.WritePrivate(paths.PkiFile("sa.key"), key.ExportPkcs8PrivateKeyPem() + "\n");
        }

        var plan = new PkiPlan { ServerUrl = server, ApiServerNames = [], StoreNames = [], Nodes = [] };
        new ClusterPki(paths, TimeProvider.System).Ensure(plan);
    }

    /// <summary>The host acts as a user of its own, so that a fault for the administrator does not hit it. The server is in this
    /// process, so by default a request waits for it however busy the machine is.</summary>
    public static KubeClient HostClient(ClusterPaths paths, KubeClientOptions? options = null) => KubeClient.FromConfig(
        KubeConfigFile.Load(paths.AdminKubeconfig) with { ImpersonateUser = HostUser, ImpersonateGroups = ["system:masters"] },
        (options ?? new KubeClientOptions { Timeout = Timeout.InfiniteTimeSpan }) with { UserAgent = "mk-testing-host" });
}
