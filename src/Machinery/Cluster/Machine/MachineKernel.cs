using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>What a machine of <c>mk init</c> or <c>mk join</c> needs in its kernel. A reboot undoes all of it.</summary>
public static class MachineKernel
{
    private const string UnifiedControllers = "/sys/fs/cgroup/unified/cgroup.controllers";

    /// <summary>Volumes that a pod mounts reach the node only below a shared mount. crun refuses to run if it sees controllers in both
    /// versions of cgroups, so the list of version 2 is hidden if it has any.</summary>
    private static readonly string Mounts = ShellScripts.Inline("prepare-mounts.sh");

    /// <summary>All that the processes need before they start after a reboot. It installs nothing.</summary>
    public static async Task PrepareBootAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        await cluster.Faults.MountDisksAsync(cancellationToken).ConfigureAwait(false);
        await LocalMachine.PrepareKernelAsync(cluster, progress, cancellationToken).ConfigureAwait(false);
        await PrepareAsync(cluster, progress, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Raises the kernel's limits again if somebody has lowered them.</summary>
    public static void RaiseLimits() => new KernelSettings().Raise();

    internal static async Task PrepareAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken)
    {
        (await Tool.RunAsync("sh", ["-c", Mounts, "mounts", cluster.Paths.Root, UnifiedControllers], cancellationToken: cancellationToken)
            .ConfigureAwait(false)).Require();
        await new NodeFolders(1, cluster.Paths).MountOnMachineAsync(cluster.Spec.Machine!, progress, cancellationToken)
            .ConfigureAwait(false);
        if (!cluster.Spec.Machine!.HasPodNetwork) await KernelSettings.LoadBridgeFilterAsync(cancellationToken).ConfigureAwait(false);
        MachineApiAddress.Write(cluster.Spec.Machine!.ApiAddress, cluster.Paths);
        await MachineFirewall.OpenAsync(cluster.Spec, cluster.Paths, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes the proxy's rules and routes and the node's mounts, and closes the firewall again.</summary>
    internal static async Task ReleaseAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        var proxy = cluster.Process("proxy").Spec;
        await Tool.RunAsync(proxy.FileName, [.. proxy.Arguments, "--cleanup"], cancellationToken: cancellationToken).ConfigureAwait(false);
        await MachineFirewall.CloseAsync(cluster.Spec, cluster.Paths, cancellationToken).ConfigureAwait(false);
        await new NodeFolders(1, cluster.Paths).ReleaseAsync(cancellationToken).ConfigureAwait(false);
        await Tool.RunAsync("sh", ["-c", ShellScripts.Inline("release-mounts.sh"), UnifiedControllers],
            cancellationToken: cancellationToken).ConfigureAwait(false);
    }
}
