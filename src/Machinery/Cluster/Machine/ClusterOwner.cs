using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>The addresses, namespaces and cgroups exist once per machine, so only one state folder at a time may use them.</summary>
internal static class ClusterOwner
{
    private const string OwnerFile = "/run/mk-cluster";

    /// <exception cref="ClusterException">A cluster with another state folder is running on this machine.</exception>
    public static void Claim(ClusterPaths paths)
    {
        RequireFree(paths);
        File.WriteAllText(OwnerFile, paths.Root + "\n");
    }

    /// <exception cref="ClusterException">A cluster with another state folder is running on this machine.</exception>
    public static void RequireFree(ClusterPaths paths)
    {
        if (FindOther(paths) is { } owner)
            throw new ClusterException($"another cluster is running on this machine; stop it first: mk down --state {owner}");
    }

    /// <summary>
    /// The state folder of another cluster that is running on this machine; null if there is none. A cluster whose folder was deleted does
    /// not count, because no command can stop it.
    /// </summary>
    public static string? FindOther(ClusterPaths paths)
    {
        var owner = Read();
        return owner.Length > 0 && owner != paths.Root && File.Exists(new ClusterPaths(owner).SpecFile)
            && (BridgeNetwork.Namespaces().Count > 0 || ClusterSpec.Load(new ClusterPaths(owner))?.Machine is not null)
            ? owner
            : null;
    }

    /// <summary>Whether this cluster has been started since the boot, and not stopped.</summary>
    public static bool Is(ClusterPaths paths) => Read() == paths.Root;

    public static void Release() => File.Delete(OwnerFile);

    private static string Read() => File.Exists(OwnerFile) ? File.ReadAllText(OwnerFile).Trim() : "";
}
