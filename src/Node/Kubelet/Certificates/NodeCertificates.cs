using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Configuration;

namespace MiniKube.Node.Kubelet.Certificates;

/// <summary>The certificates of a running kubelet, and their renewal if it is enabled.</summary>
public sealed class NodeCertificates(KubeletSettings settings, KubeClient api, MetricRegistry registry, TimeProvider time, ILogger log)
{
    private readonly CertificateFile? _requested = settings.ServerTlsBootstrap ? NodeIdentity.Serving(settings) : null;
    private readonly Func<X509Certificate2> _configured = Configured(settings, time);

    /// <summary>The certificate of the kubelet's port: the requested one as soon as it is issued, otherwise the configured one, or a
    /// self-signed one if none is configured.</summary>
    public X509Certificate2 Serving() => _requested?.Current ?? _configured();

    /// <summary>Renews certificates until cancelled; returns at once if none are to be renewed.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var loops = new LoopGroup(time);
        var metrics = new CertificateMetrics(registry, time);
        metrics.ObserveServer(Serving);
        if (settings.RotateCertificates)
        {
            var client = NodeIdentity.Client(settings);
            metrics.ObserveClient(() => client.Current);
            loops.Add("client certificate", Rotation(client, CertificateTemplate.Client(settings.NodeName), metrics.ClientErrors).RunAsync);
            loops.Add("kubeconfig", new KubeconfigReloader(settings.Kubeconfig, client, time, log).RunAsync);
        }
        if (_requested is not null)
            loops.Add("serving certificate",
                Rotation(_requested, CertificateTemplate.Serving(settings.NodeName, settings.NodeAddresses), metrics.ServerErrors)
                    .RunAsync);
        if (settings.RotateCertificates || _requested is not null) await loops.RunAsync(cancellationToken);
    }

    private CertificateRotation Rotation(CertificateFile file, CertificateTemplate template, Counter errors) =>
        new(api, file, template, time, log, errors);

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
