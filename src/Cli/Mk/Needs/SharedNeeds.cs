using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;

namespace MiniKube.Cli.Mk.Needs;

/// <summary>The needs that commands in several files have.</summary>
internal static class SharedNeeds
{
    public const string OtherFaults = "use `mk fault` for the faults of one client, `mk kill NODE`, or a real cluster";

    public static Need StoreMembers { get; } =
        new(ClusterFeatures.StoreMembers, "its store is a single member inside the host; use a real cluster");

    public static Need Traces { get; } = new(ClusterFeatures.Traces,
        "changes are recorded only in the clusters of `mk up` without --simulated, and of docker compose; use `mk events`");

    public static Need Membership { get; } = new(ClusterFeatures.Machines,
        "it cannot span machines. To make room for a cluster of `mk init`, stop this one with `mk down`, and move that folder away")
    {
        MoreAdvice = paths =>
            new KeptData(paths).HasFormerCluster ? $". Then move {paths.Volumes} back, which has this machine's earlier volumes" : "",
    };

    /// <summary><see cref="Membership"/>, with other advice for the kinds that need not, or cannot, be stopped to make room.</summary>
    public static Need[] Machines =>
    [
        new(ClusterFeatures.RealNodes, "it runs on this machine only; add nodes with `mk up --nodes N`, or use another --state"),
        new(ClusterFeatures.Teardown, "it runs in containers, and cannot span machines; run `mk init` outside of them"),
        Membership,
    ];
}
