using MiniKube.Machinery.Cluster.Kinds.Compose;
using MiniKube.Machinery.Cluster.Kinds.Kubeadm;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Kinds.Simulated;

namespace MiniKube.Machinery.Cluster;

/// <summary>The kinds of cluster, and which of them a spec describes.</summary>
public static class ClusterKinds
{
    public static IClusterKind Local { get; } = new LocalKind();

    public static IClusterKind Kubeadm { get; } = new KubeadmKind();

    public static IClusterKind Compose { get; } = new ComposeKind();

    public static IClusterKind Machine { get; } = new MachineKind();

    public static IClusterKind Simulated { get; } = new SimulatedKind();

    public static IReadOnlyList<IClusterKind> All { get; } = [Local, Kubeadm, Compose, Machine, Simulated];

    /// <summary>Whether the kind has all of the features.</summary>
    public static bool Has(this IClusterKind kind, ClusterFeatures features) => kind.Features.HasFlag(features);

    /// <summary>Every spec matches the first kind. If it matches several others, the last of them validates it.</summary>
    internal static IClusterKind Of(ClusterSpec spec) => All.Last(kind => kind.Matches(spec));
}
