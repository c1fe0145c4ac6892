using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Credentials;

namespace MiniKube.Testing.Host.Envtest;

/// <summary>A suite keeps the keys of its authorities to itself, so the host issues its own credentials with an authority of its own. The
/// server trusts the clients of both, and the host's clients trust the certificate that the suite has given to the server.</summary>
internal static class EnvtestCredentials
{
    /// <summary>The host's authority alone. In <c>ca.crt</c>, the server's certificate follows it.</summary>
    public static string Signer(ClusterPaths paths) => paths.PkiFile("signer.crt");

    /// <summary>Writes the credentials of the host, and returns the options with which the server accepts them.</summary>
    public static ApiServerOptions Create(EnvtestOptions envtest, ClusterPaths paths)
    {
        paths.CreateFolders();
        var options = envtest.Server;
        options = CertificateFolder.Apply(options.CertDir.Length > 0 ? options : options with { CertDir = paths.PkiFile("serving") });
        using var authority = CertificateAuthority.Create("mk-testing-host");
        authority.Save(Signer(paths), paths.PkiFile("ca.key"));
        var clients = paths.PkiFile("clients.crt");
        WriteBundle(clients, options.Authentication.ClientCaFile, Signer(paths));
        WriteBundle(paths.PkiFile("ca.crt"), Signer(paths), options.TlsCertFile);
        PemFiles.WithoutSyncing(() => ClusterCredentials.Ensure(paths, envtest.Url));
        return options with { Authentication = options.Authentication with { ClientCaFile = clients } };
    }

    /// <summary>Copies only certificates: a file may also have a key, and the bundle is published in every namespace.</summary>
    private static void WriteBundle(string bundle, params string[] files) => PemFiles.WritePublic(bundle,
        string.Concat(files.Where(file => file.Length > 0).Select(file => PemFiles.LoadBundle(file).ExportCertificatePems() + "\n")));
}
