using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>Changes the mounts in the OCI configuration of a container.</summary>
[Obsolete("Use GuardedRuntimes.ArrangeMounts.")]
public static class OciMounts
{
    /// <inheritdoc cref="SafeMounts.MountDevLast"/>
    public static string MountDevLast(string config) => SafeMounts.MountDevLast(config);

    /// <inheritdoc cref="SafeMounts.Resolve(string, string, bool)"/>
    public static string Resolve(string config, string image, bool isRunsc = false) => SafeMounts.Resolve(config, image, isRunsc);
}
