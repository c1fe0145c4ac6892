using MiniKube.Cli.Mk.Drills.Scenarios;

namespace MiniKube.Cli.Mk.Drills;

/// <summary>Every drill, one line each, in the order in which <c>mk drill run all</c> runs them.</summary>
public static class DrillCatalogue
{
    public static IReadOnlyList<Drill> All { get; } =
    [
        FrozenDrill.Drill,
        StoreDrills.LeaderKilled,
        StoreDrills.FollowerKilled,
        StoreDrills.QuorumLost,
        StoreDrills.LeaderPaused,
        StoreDrills.LeaderCutOff,
        FullDiskDrill.Drill,
        RolloutDrill.Drill,
        ApiServerDrill.Drill,
        .. LeaderDrills.All,
        NodeDrills.Dies,
        NodeDrills.CutOff,
        NodeProcessDrills.Kubelet,
        NodeProcessDrills.Containerd,
        NodeProcessDrills.Proxy,
        OutageDrill.Drill,
        StoreDrills.SlowDisk,
        CertificateDrill.Drill,
        EverythingDrill.Drill,
        RestoreDrill.Drill,
    ];

    /// <param name="names">Separated by commas, or <c>all</c>.</param>
    /// <exception cref="CommandException">There is no such drill.</exception>
    public static IReadOnlyList<Drill> Find(string names) => names == "all"
        ? All
        : [.. names.Split(',').Select(name => All.FirstOrDefault(d => d.Name == name)
            ?? throw new CommandException($"drill \"{name}\" not found; see `mk drill list`"))];
}
