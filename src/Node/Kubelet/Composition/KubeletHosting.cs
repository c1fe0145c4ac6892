using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;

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
        RequireUsable(settings.CgroupDriver, "--cgroup-driver=systemd");
        return services.AddComponent(options.Tracing, "kubelet", () => settings.TraceExport, async (logs, cancellationToken) =>
        {
            var log = logs.CreateLogger("kubelet");
            settings.Gates.Check(GateReader.Kubelet, logs);
            var bootstrap = await NodeIdentity.BootstrapAsync(settings, TimeProvider.System, log, cancellationToken);

            using var channel = CriRuntime.Connect(settings.RuntimeEndpoint);
            var ofRuntime = new RuntimeDriver(new CriRuntime(channel, TimeProvider.System).CgroupDriverAsync, TimeProvider.System);
            var driver = await ofRuntime.FindAsync(settings.CgroupDriver, cancellationToken) ?? settings.CgroupDriver;
            RequireUsable(driver, "the container runtime uses the cgroup driver systemd");

            await using var parts = new KubeletParts(settings with { CgroupDriver = driver }, logs, TimeProvider.System);
            await using var kubelet = new KubeletProcess(parts);
            var watchers = new LoopGroup().AddTask("bootstrap", bootstrap.WaitAsync)
                .AddTask("cgroup driver", stop => ofRuntime.WatchAsync(driver, stop))
                .AddTask("node address", stop => NodeIps.WatchAsync(options.NodeIp, addresses, sources, TimeProvider.System, log, stop));
            await KubeletRestart.RunAsync(kubelet.RunAsync, watchers, cancellationToken);
        });
    }

    private static void RequireUsable(CgroupDriver driver, string origin)
    {
        if (driver == CgroupDriver.Systemd && SystemdSlices.FindObstacle(Path.Exists) is { } obstacle)
            throw new FlagException($"{origin}: {obstacle}");
    }
}
