using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Kubelet.Certificates;

/// <summary>The remaining lifetime of the kubelet's certificates, and their failed renewals.</summary>
public sealed class CertificateMetrics(MetricRegistry registry, TimeProvider time)
{
    public Counter ClientErrors { get; } =
        registry.Counter("kubelet_certificate_manager_client_expiration_renew_errors", "Failed renewals of the client certificate.");

    public Counter ServerErrors { get; } =
        registry.Counter("kubelet_server_expiration_renew_errors", "Failed renewals of the serving certificate.");

    public void ObserveClient(Func<X509Certificate2?> current) => Observe("kubelet_certificate_manager_client_ttl_seconds", current);

    public void ObserveServer(Func<X509Certificate2?> current) => Observe("kubelet_certificate_manager_server_ttl_seconds", current);

    private void Observe(string name, Func<X509Certificate2?> current) =>
        registry.Observe(name, "Seconds until the certificate expires; negative after that, and +Inf without one.", () =>
            current() is { } certificate
                ? Math.Truncate((certificate.NotAfter.ToUniversalTime() - time.GetUtcNow()).TotalSeconds)
                : double.PositiveInfinity);
}
