using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Whether a container runtime that the user runs fits the machine's settings.</summary>
internal static class RuntimeChecks
{
    public static async Task<IReadOnlyList<MachineProblem>> FindAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        if (cluster.Spec.ExternalRuntime is not { } runtime || !Environment.IsPrivilegedProcess) return [];
        try
        {
            return [.. Problems(cluster, await runtime.IdentifyAsync(cancellationToken).ConfigureAwait(false))];
        }
        catch (ClusterException e)
        {
            return [new(true, e.Message, "No pod can start on this machine.", $"start the runtime that {ExternalRuntime.Option} names")];
        }
    }

    /// <param name="crio">Null for containerd.</param>
    internal static IEnumerable<MachineProblem> Problems(LocalCluster cluster, Crio? crio)
    {
        var driver = cluster.Process("kubelet").Spec.Arguments.Contains("--cgroup-driver=systemd") ? "systemd" : "cgroupfs";
        if (crio is not null && crio.CgroupDriver != driver)
            yield return new(true, $"CRI-O uses the cgroup driver {crio.CgroupDriver}, but the kubelet uses {driver}",
                "No pod can start on this machine.", $"set cgroup_manager = \"{driver}\" in /etc/crio/crio.conf.d, and restart CRI-O");
        if (crio is not null && Programs.Find(Crio.Skopeo) is null)
            yield return new(true, "skopeo is missing", "It gives CRI-O the images of the add-ons.", "install the package skopeo");
        if (cluster.Spec.RequireMachine().HasPodNetwork && ExternalCni.FindPreferred() is { } file)
            yield return new(!File.Exists(cluster.Paths.SpecFile), $"the container runtime prefers {file} to the cluster's pod network",
                "Pods may get addresses that other machines cannot reach.", "move that file away");
        if (cluster.Spec.RegistryMirrors is not null)
            yield return new(false, "--registry-mirror does not apply to a container runtime that you run yourself",
                "It pulls images with its own settings.", "enter the mirrors in its configuration");
    }
}
