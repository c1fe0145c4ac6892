namespace MiniKube.Machinery.Cluster.Planning;

/// <summary>What the configuration of containerd needs to know about the machine that it runs on.</summary>
/// <param name="Shims">Further runtime handlers.</param>
public sealed record RuntimeMachine(string CniFolder, bool MayLowerOomScores, IReadOnlyList<RuntimeShim> Shims)
{
    /// <summary>Whether systemd manages the cgroups of containers.</summary>
    public bool HasSystemd { get; init; }

    /// <summary>Whether the node is the whole machine, and so does not share <c>/var/run/netns</c> with other nodes.</summary>
    public bool IsWholeMachine { get; init; }

    public NvidiaRuntimes Nvidia { get; init; } = NvidiaRuntimes.None;

    /// <summary>Whether the user installs the CNI plugin.</summary>
    public bool HasOwnCni { get; init; }

    /// <summary>Whether each node has a folder of CNI plugins, which stands in for <see cref="CniFolder"/>.</summary>
    public bool HasNodeCniPrograms { get; init; }

    /// <summary>A node of <c>docker compose</c>, which may lack CAP_SYS_RESOURCE.</summary>
    public static RuntimeMachine Container { get; } = new("/usr/lib/cni", MayLowerOomScores: false, []) { HasNodeCniPrograms = true };
}
