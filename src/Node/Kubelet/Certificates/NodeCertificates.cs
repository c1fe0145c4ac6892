using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Node.Kubelet.Certificates;

/// <summary>The certificates of a running kubelet, and their renewal if it is enabled.</summary>
public sealed class NodeCertificates(KubeletParts parts)
{
    private readonly KubeletSettings _settings = parts.Settings;
    private readonly CertificateFile? _requested = parts.Settings.ServerTlsBootstrap ? NodeIdentity.Serving(parts.Settings) : null;
    private readonly Func<X509Certificate2> _configured = Configured(parts.Settings, parts.Time);

    /// <summary>The certificate of the kubelet's port: the requested one as soon as it is issued, otherwise the configured one, or a
    /// self-signed one if none is configured.</summary>
    public X509Certificate2 Serving() => _requested?.Current ?? _configured();

    /// <summary>Renews certificates until cancelled; returns at once if none are to be renewed.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var loops = new LoopGroup(parts.Time);
        if (_settings.RotateCertificates)
        {
            var client = NodeIdentity.Client(_settings);
            loops.Add("client certificate", Rotation(client, CertificateTemplate.Client(_settings.NodeName)).RunAsync);
            loops.Add("kubeconfig", new KubeconfigReloader(_settings.Kubeconfig, client, parts.Time, parts.Log).RunAsync);
        }
        if (_requested is not null)
            loops.Add("serving certificate",
                Rotation(_requested, CertificateTemplate.Serving(_settings.NodeName, _settings.NodeAddresses)).RunAsync);
        if (_settings.RotateCertificates || _requested is not null) await loops.RunAsync(cancellationToken);
    }

    private CertificateRotation Rotation(CertificateFile file, CertificateTemplate template) =>
        new(parts.Client, file, template, parts.Time, parts.Log);

    private static Func<X509Certificate2> Configured(KubeletSettings settings, TimeProvider time)
    {
        if (settings is { TlsCertFile: { } cert, TlsKeyFile: { } key })
        {
            var file = new ReloadingCertificate(cert, key, time);
            return () => file.Current;
        }
        var own = ServerTls.SelfSigned(settings.NodeName, time);
        return () => own;
    }
}
