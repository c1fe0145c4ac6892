using System.Net;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Credentials;

/// <summary><c>POST /testing/server-certificates</c> returns a certificate and its key in PEM, for a server on loopback such as that of a
/// webhook. The cluster's authority signs it.</summary>
internal static class ServerCertificateRoute
{
    public static void AddTo(TestingApi api, ClusterPaths paths) => api.Map("POST", "server-certificates", (_, _) =>
    {
        using var authority = CertificateAuthority.Load(paths.PkiFile("ca.crt"), paths.PkiFile("ca.key"));
        var issued = authority.Issue(new CertificateSpec
        {
            CommonName = "localhost",
            DnsNames = ["localhost"],
            IpAddresses = [IPAddress.Loopback, IPAddress.IPv6Loopback],
            Usage = CertificateUsage.Server,
        });
        return Task.FromResult<object>(new ServerCertificate(issued.CertificatePem, issued.PrivateKeyPem));
    });
}
