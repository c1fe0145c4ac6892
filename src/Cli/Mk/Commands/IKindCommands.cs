using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>What differs between kinds in the commands for a whole cluster: up, status, watch, certs and down.</summary>
internal interface IKindCommands
{
    /// <summary>What a user types to get to where <c>mk</c> runs; empty if that is their own shell.</summary>
    string Shell { get; }

    /// <summary>What precedes <c>mk</c> in the repairs that <c>mk watch</c> suggests.</summary>
    string HintPrefix { get; }

    /// <summary>Whether <c>mk down --wipe</c> asks before it deletes volumes and backups.</summary>
    bool ConfirmsWipe { get; }

    /// <summary>Fills in the numbers that follow from others. The flags of <c>mk up</c> then override them.</summary>
    /// <param name="saved">Null for a new cluster.</param>
    ClusterSpec WithDefaults(ClusterSpec spec, ClusterSpec? saved);

    /// <summary>The lists in a spec of this kind, for <see cref="DroppedSettings"/>.</summary>
    SavedLists ListsOf(ClusterSpec spec);

    /// <summary>The commands that <c>mk up</c> suggests.</summary>
    /// <param name="context">The context in the kubeconfig of the user; null if there is none.</param>
    string NextSteps(LocalCluster cluster, (string Name, bool IsCurrent)? context);

    /// <summary>The output of <c>mk status</c>.</summary>
    Task<(string Text, bool IsHealthy)> ReadStatusAsync(LocalCluster cluster, TimeSpan sample, bool allNodes,
        TimeProvider time, CancellationToken cancellationToken);

    /// <summary>Copies the administrator's present certificate into the user's kubeconfig.</summary>
    Task RenewContextAsync(ClusterPaths paths, Progress progress, CancellationToken cancellationToken);

    /// <summary>Removes what refers to a stopped cluster, before its state folder is deleted.</summary>
    Task ForgetAsync(LocalCluster cluster, Progress progress, CancellationToken cancellationToken);

    /// <summary>Waits until no other program starts or stops the cluster. Null if the kind has no such lock.</summary>
    Task<IDisposable?> LockAsync(ClusterPaths paths, TimeProvider time, CancellationToken cancellationToken);
}

/// <summary>A kind of cluster to which <c>mk</c> has added its commands. All kinds in its table are.</summary>
internal interface IWithCommands
{
    IKindCommands Commands { get; }

    IKindTargets Targets { get; }
}

internal static class KindCommands
{
    public static IKindCommands Commands(this ClusterKind kind) => ((IWithCommands)kind).Commands;

    public static IKindTargets Targets(this ClusterKind kind) => ((IWithCommands)kind).Targets;
}
