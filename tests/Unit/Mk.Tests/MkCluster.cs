using MiniKube.Cli.Mk.Kinds;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Mk.Tests;

/// <summary>A cluster whose kind has the parts that <c>mk</c> adds.</summary>
internal static class MkCluster
{
    public static LocalCluster Of(ClusterSpec spec, ClusterPaths paths, TimeProvider time) =>
        new(MkKinds.Table.Of(spec), spec, paths, time);

    public static ClusterKind Kind(string name) => MkKinds.Table.All.Single(kind => kind.Name == name);
}
