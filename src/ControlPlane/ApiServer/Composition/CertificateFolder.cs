using System.Net;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary><c>--cert-dir</c>: the folder with the serving certificate, if no flag names its files.</summary>
internal static class CertificateFolder
{
    /// <summary>Returns the options with the files of the folder, which are generated if neither exists.</summary>
    /// <exception cref="ConfigurationException">Only one of the files exists.</exception>
    public static ApiServerOptions Apply(ApiServerOptions options)
    {
        if (options.CertDir.Length == 0 || options.TlsCertFile.Length > 0)
            return options;
        var (certificate, key) = (Path.Combine(options.CertDir, "apiserver.crt"), Path.Combine(options.CertDir, "apiserver.key"));
        if (File.Exists(certificate) != File.Exists(key))
            throw new ConfigurationException(
                $"error reading {(File.Exists(key) ? certificate : key)}, certificate and key must be supplied as a pair");
        if (!File.Exists(certificate))
            Generate(options).Save(certificate, key);
        return options with { TlsCertFile = certificate, TlsPrivateKeyFile = key };
    }

    /// <summary>The certificate is followed by that of its authority, so that clients can use the file as their bundle.</summary>
    private static IssuedCertificate Generate(ApiServerOptions options)
    {
        IPAddress service = ServiceNetwork.Parse(options.ServiceClusterIpRange, options.ServiceNodePortRange).ApiAddress;
        string[] hosts = [options.Advertised, options.BindAddress, "localhost", "127.0.0.1", "::1", service.ToString(),
            "kubernetes", "kubernetes.default", "kubernetes.default.svc"];
        var areAddresses = hosts.Except(["0.0.0.0", "::"]).ToLookup(host => IPAddress.TryParse(host, out _));
        using var authority = CertificateAuthority.Create("kube-apiserver-ca");
        IssuedCertificate issued = authority.Issue(new CertificateSpec
        {
            CommonName = "kube-apiserver",
            DnsNames = [.. areAddresses[false]],
            IpAddresses = [.. areAddresses[true].Select(IPAddress.Parse)],
            Usage = CertificateUsage.Server,
        });
        return issued with { CertificatePem = $"{issued.CertificatePem}{authority.Certificate.ExportCertificatePem()}\n" };
    }
}
