using MiniKube.Cli.Mk.Commands.Store;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>All members of the store are in this state folder.</summary>
internal class LocalStoreAccess : IKindStore
{
    public virtual Task<IReadOnlyList<StoreEndpoint>> MembersAsync(ClusterPlan plan, ClusterPaths paths, string? user,
        CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<StoreEndpoint>>(
            [.. Enumerable.Range(1, plan.Spec.Stores).Select(n => new StoreEndpoint($"store-{n}", plan.Addresses.Store(n)))]);

    public virtual string? BucketOf(ClusterSpec spec) => null;

    public virtual string? SealKeys(ClusterPaths paths) => null;

    public virtual Task PrepareRestoreAsync(LocalCluster cluster, CancellationToken cancellationToken) => Task.CompletedTask;

    public virtual IEnumerable<string> RestoreFlags(LocalCluster cluster, ProcessSpec member) =>
        member.Arguments.Where(StoreSnapshot.IsIdentity);

    public virtual string DescribeRestore(LocalCluster cluster, string source) =>
        $"restored {cluster.Spec.Stores} members from {source}; start them with `{Installation.RootCommand} up`";

    public virtual async Task<int> RecoverAsync(LocalCluster cluster, bool confirmed, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var running = cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Store && p.IsRunning).Select(p => p.Name).ToList();
        if (confirmed && running.Count > 0)
            throw new CommandException($"{string.Join(", ", running)} must be stopped first: mk stop {string.Join(' ', running)}");
        var folders = Enumerable.Range(1, cluster.Spec.Stores).Select(cluster.Paths.Store);
        var result = await StoreProgram.CallAsync(RecoverCommand.Arguments(folders, confirmed), cancellationToken);
        if (result.ExitCode != 0 || !confirmed) return await StoreProgram.PrintAsync(result);
        var advice = result.Output + Installation.Hint(
            "To restore all members of the local cluster, run `mk store snapshot restore` with the saved file, and then `mk up`.");
        return await StoreProgram.PrintAsync(result with { Output = advice + "\n" });
    }
}
