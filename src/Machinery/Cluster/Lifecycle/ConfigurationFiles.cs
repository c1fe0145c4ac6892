using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Writes the configuration files of a cluster. HAProxy and containerd read theirs only when they start, so they are stopped if
/// it has changed. Containers keep running meanwhile.</summary>
internal sealed class ConfigurationFiles(LocalCluster cluster, Progress progress, TimeSpan stopGrace)
{
    private readonly ClusterPaths _paths = cluster.Paths;
    private readonly ClusterSpec _spec = cluster.Spec;

    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        await ReplaceAsync(LoadBalancerProcess.ConfigFile(_paths), cluster.Plan.BalancerConfig(_paths),
            p => p.Spec.Kind == ProcessKind.LoadBalancer, cancellationToken).ConfigureAwait(false);
        Update(_paths.EtcdctlEnvironment, EtcdctlEnvironment.Text(cluster.Plan, _paths));
        await WriteCloudAsync(cancellationToken).ConfigureAwait(false);
        if (_spec.HasResolver)
            RegularFiles.Replace(ResolverProcess.PodConfigFile(_paths), NameServers.Read().With(cluster.Plan.Network.ControlPlane));
        var machine = cluster.Nodes.PrepareRuntime();
        string[] handlers = [.. machine.Shims.Select(s => s.Name), .. machine.Nvidia.Describe()];
        if (handlers.Length > 0) progress.Line("✓", "runtimes", $"further handlers: {string.Join(", ", handlers)}");
        foreach (var n in cluster.Plan.NodeNumbers)
            await cluster.Nodes.ConfigureAsync(n, mtu => WriteNodeAsync(n, machine, mtu, cancellationToken), progress)
                .ConfigureAwait(false);
    }

    /// <summary>A cloud controller manager follows the instances in its file, but reads the load balancers' settings only once.</summary>
    private async Task WriteCloudAsync(CancellationToken cancellationToken)
    {
        var text = cluster.Plan.CloudConfig;
        if (SettingsOf(RegularFiles.ReadEnd(_paths.CloudConfig)) != SettingsOf(text))
        {
            foreach (var manager in cluster.Processes.Where(p => p is { Spec.Kind: ProcessKind.CloudControllerManager, IsRunning: true }))
                await manager.StopAsync(stopGrace, cancellationToken).ConfigureAwait(false);
        }

        Update(_paths.CloudConfig, text);

        static string? SettingsOf(string? config) => config?.Split("instances:")[0];
    }

    private async Task WriteNodeAsync(int n, RuntimeMachine machine, int? mtu, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.Combine(_paths.Node(n), "cni"));
        RemoveEmptyRuntimeId(n);
        GuardedRuntimes.Write(n, _paths);
        RegistryMirror.Write(ContainerdProcess.RegistryFolder(n, _paths), (_spec.RegistryMirrors ?? []).Select(RegistryMirror.Parse));
        RegularFiles.Replace(Path.Combine(_paths.Node(n), "cni.template"),
            mtu is null ? ContainerdProcess.CniTemplate(n, _paths) : ContainerdProcess.CniTemplate(n, _paths, mtu.Value));
        if (mtu is not null) MachineNetwork.UpdatePodMtu(ContainerdProcess.CniConfigFile(n, _paths), mtu.Value);
        BandwidthPlugin.Update(machine.CniFolder, Path.Combine(_paths.Node(n), "cni.template"), ContainerdProcess.CniConfigFile(n, _paths));
        // With compose, containerd is not restarted: a compromised node could block mk by refusing to stop it.
        await ReplaceAsync(ContainerdProcess.ConfigFile(n, _paths), ContainerdProcess.Config(n, _paths, machine),
            p => p is { Spec.Kind: ProcessKind.Containerd, Container: null } && p.Spec.Node == n, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>containerd does not sync the file with its ID. If a power cut has left it empty, <c>ctr version</c> fails for good.
    /// A missing one is written again.</summary>
    private void RemoveEmptyRuntimeId(int n)
    {
        var file = new FileInfo(Path.Combine(_paths.Node(n), "containerd", "io.containerd.grpc.v1.introspection", "uuid"));
        if (file is { Exists: true, Length: 0 }) file.Delete();
    }

    /// <summary>The file keeps its owner, and a full disk does not empty it.</summary>
    private static void Update(string file, string text)
    {
        if (RegularFiles.ReadEnd(file) != text) PemFiles.WritePublic(file, text);
    }

    /// <summary>Stops the process before writing its file, so that an interrupted run cannot leave it with the old settings.</summary>
    private async Task ReplaceAsync(string file, string text, Func<ClusterProcess, bool> isReader, CancellationToken cancellationToken)
    {
        if (cluster.Processes.FirstOrDefault(isReader) is { IsRunning: true } reader && RegularFiles.ReadEnd(file) != text)
        {
            progress.Line("…", "configuration", $"restarting {reader.Name}, because {file} has changed");
            await reader.StopAsync(stopGrace, cancellationToken).ConfigureAwait(false);
        }

        RegularFiles.Replace(file, text);
    }
}
