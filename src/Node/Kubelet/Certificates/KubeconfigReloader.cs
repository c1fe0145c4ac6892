using System.Security.Cryptography;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Node.Kubelet.Certificates;

/// <summary>An administrator may renew the certificate in the kubeconfig before the kubelet renews its own.</summary>
public sealed class KubeconfigReloader(string kubeconfig, CertificateFile client, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private string? _problem;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) Reload();
    }

    /// <summary>An error is logged only if it differs from that of the previous call.</summary>
    public void Reload()
    {
        try
        {
            NodeIdentity.Offer(KubeConfigFile.Load(kubeconfig), client, time);
            _problem = null;
        }
        catch (Exception e) when (e is KubeConfigException or CryptographicException or IOException)
        {
            if (e.Message != _problem) log.KubeconfigNotReloaded(kubeconfig, e.Message);
            _problem = e.Message;
        }
    }
}
