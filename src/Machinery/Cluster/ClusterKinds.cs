using MiniKube.Machinery.Cluster.Kinds;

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

    internal static IClusterKind Of(ClusterSpec spec) => spec switch
    {
        { Simulation: not null } => Simulated,
        { Machine: not null } => Machine,
        { HasContainers: true } => Compose,
        { HasStaticPods: true } => Kubeadm,
        _ => Local,
    };
}
