using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Machinery.Cluster.Kinds;

/// <summary>The checks from which each kind makes up the validation of a spec. All throw <see cref="ClusterException"/>.</summary>
internal static class SpecChecks
{
    public static void Layout(ClusterSpec spec, params string[] allowed)
    {
        if (!allowed.Contains(spec.Layout)) throw new ClusterException($"the layout must be processes or kubeadm, not \"{spec.Layout}\"");
    }

    public static void Settings(ClusterSpec spec)
    {
        if (spec.ProxyMode is not ("iptables" or "nftables"))
            throw new ClusterException($"the proxy mode must be iptables or nftables, not \"{spec.ProxyMode}\"");
        if (spec.ConsolePort is < 0 or > ushort.MaxValue)
            throw new ClusterException($"the port of the console must be between 0 and {ushort.MaxValue}, not {spec.ConsolePort}");
        foreach (var mirror in spec.RegistryMirrors ?? []) _ = RegistryMirror.Parse(mirror);
    }

    public static void Stores(int stores)
    {
        if (stores is not (1 or 3 or 5))
            throw new ClusterException(
                $"the number of stores must be 1, 3 or 5, not {stores}: an even number tolerates no more failures than one member fewer");
    }

    public static void Replicas(ClusterSpec spec, int least)
    {
        Count("API servers", spec.ApiServers, least, ClusterSpec.MaxReplicas);
        Count("schedulers", spec.Schedulers, least, ClusterSpec.MaxReplicas);
        Count("controller managers", spec.ControllerManagers, least, ClusterSpec.MaxReplicas);
        Count("cloud controller managers", spec.CloudControllerManagers, 0, ClusterSpec.MaxReplicas);
    }

    public static void Count(string what, int number, int least, int most)
    {
        if (number < least || number > most)
            throw new ClusterException($"the number of {what} must be between {least} and {most}, not {number}");
    }
}
