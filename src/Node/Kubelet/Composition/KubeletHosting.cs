using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>Adds the kubelet to a host.</summary>
public static class KubeletHosting
{
    /// <exception cref="FlagException">The options are not valid.</exception>
    public static IServiceCollection AddKubelet(this IServiceCollection services, KubeletOptions options)
    {
        Func<AddressFamily, string?>[] sources = [DefaultRoute.SourceAddress, NodeIps.OfInterfaces];
        var addresses = NodeIps.Complete(options.NodeIp, sources);
        var settings = KubeletSettings.From(options with { NodeIp = addresses }, Environment.MachineName);
        if (settings.CgroupDriver == CgroupDriver.Systemd && SystemdSlices.FindObstacle(Path.Exists) is { } obstacle)
            throw new FlagException($"--cgroup-driver=systemd: {obstacle}");
        return services.AddComponent(options.Tracing, "kubelet", () => settings.TraceExport, async (logs, cancellationToken) =>
        {
            var log = logs.CreateLogger("kubelet");
            var bootstrap = await NodeIdentity.BootstrapAsync(settings, TimeProvider.System, log, cancellationToken);
            await using var parts = new KubeletParts(settings, logs, TimeProvider.System);
            await using var kubelet = new KubeletProcess(parts);
            var watchers = new LoopGroup().AddTask("bootstrap", bootstrap.WaitAsync)
                .AddTask("node address", stop => NodeIps.WatchAsync(options.NodeIp, addresses, sources, TimeProvider.System, log, stop));
            await KubeletRestart.RunAsync(kubelet.RunAsync, watchers, cancellationToken);
        });
    }
}
