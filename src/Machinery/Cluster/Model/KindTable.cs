using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>The kinds of cluster that a program knows. The program composes the table, and hands it to the code that opens clusters.
/// </summary>
/// <param name="all">If a spec matches several kinds, it has the last of them.</param>
public sealed class KindTable(params IReadOnlyList<ClusterKind> all)
{
    public IReadOnlyList<ClusterKind> All => all;

    public ClusterKind Of(ClusterSpec spec) => all.Last(kind => kind.Matches(spec));

    /// <summary>Does not validate the spec.</summary>
    public ClusterPlan PlanOf(ClusterSpec spec) => Of(spec).PlanOf(spec);

    /// <summary>Opens the cluster that was started from a state folder.</summary>
    /// <exception cref="ClusterException">There is none.</exception>
    public LocalCluster Open(ClusterPaths paths, TimeProvider time)
    {
        var spec = ClusterSpec.Load(paths);
        if (spec is not null)
            return new LocalCluster(Of(spec), spec, paths, time);

        var advice = Directory.Exists(paths.Backups) || Directory.Exists(paths.Volumes)
            ? "to use the data that is kept there, run `mk join` or `mk init --restore`"
            : "start one with `mk up`, or without root with `mk up --simulated`";
        throw new ClusterException($"no cluster found in {paths.Root}; {advice}");
    }
}
