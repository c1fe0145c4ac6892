using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>The control plane grows by whole nodes.</summary>
internal sealed class KubeadmCommands : LocalCommands
{
    /// <summary>The node of each new store also gets the other processes of the control plane.</summary>
    public override ClusterSpec WithDefaults(ClusterSpec spec, ClusterSpec? saved)
    {
        if (spec.Stores <= saved?.Stores) return spec;
        return spec with
        {
            ApiServers = Math.Max(spec.Stores, saved?.ApiServers ?? 0),
            Schedulers = Math.Max(spec.Stores, saved?.Schedulers ?? 0),
            ControllerManagers = Math.Max(spec.Stores, saved?.ControllerManagers ?? 0),
        };
    }
}
