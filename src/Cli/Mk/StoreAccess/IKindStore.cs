using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>What differs between kinds in finding, backing up and restoring the store.</summary>
internal interface IKindStore
{
    /// <summary>The members, in the order in which they are tried.</summary>
    Task<IReadOnlyList<StoreEndpoint>> MembersAsync(ClusterPlan plan, ClusterPaths paths, string? user,
        CancellationToken cancellationToken);

    /// <summary>The URL to which this state folder uploads its backups; null for none.</summary>
    string? BucketOf(ClusterSpec spec);

    /// <summary>Updates the file of keys that goes with each backup, and returns its path. Null if backups have none.</summary>
    string? SealKeys(ClusterPaths paths);

    /// <exception cref="CommandException">A member outside this state folder is running.</exception>
    Task PrepareRestoreAsync(LocalCluster cluster, CancellationToken cancellationToken);

    /// <summary>The flags that give a restored member its name, its folder and its peers.</summary>
    IEnumerable<string> RestoreFlags(LocalCluster cluster, ProcessSpec member);

    /// <summary>What a restore has done, and what the user does next.</summary>
    string DescribeRestore(LocalCluster cluster, string source);

    /// <summary>Runs <c>mk store recover</c>, and returns its exit code. Changes nothing unless it is confirmed.</summary>
    Task<int> RecoverAsync(LocalCluster cluster, bool confirmed, TimeProvider time, CancellationToken cancellationToken);
}

/// <summary>A kind of cluster to which <c>mk</c> has added the access to the store. All kinds in its table are.</summary>
internal interface IWithStore
{
    IKindStore Store { get; }
}

internal static class KindStore
{
    public static IKindStore Store(this ClusterKind kind) => ((IWithStore)kind).Store;
}
