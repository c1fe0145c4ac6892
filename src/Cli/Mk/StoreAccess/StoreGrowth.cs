using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>Adds members to the store of a cluster of <c>mk up</c>, one at a time and as learners. Each step looks at what exists, and
/// <see cref="ClusterSpec.StoresGrowingFrom"/> stays set until the last one, so the next <c>mk up</c> completes an interrupted run.
/// </summary>
public sealed class StoreGrowth(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private readonly ControlPlaneAddresses _addresses = cluster.Plan.Addresses;

    /// <summary>Notes in the new spec that it has more stores than the saved one.</summary>
    public static ClusterSpec Plan(ClusterSpec spec, ClusterSpec? saved) => saved is null || spec.Stores <= saved.Stores
        ? spec
        : spec with { StoresGrowingFrom = saved.StoresGrowingFrom ?? saved.Stores };

    /// <summary>Call it when the cluster has been started. Does nothing unless the store is growing.</summary>
    /// <exception cref="CommandException">A member could not be added.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (cluster.Spec.StoresGrowingFrom is not { } first) return;
        var store = new StoreMembership(Enumerable.Range(1, first).Select(_addresses.Store), cluster.Paths, time)
        {
            Timeout = cluster.Timeout,
            CatchUpTimeout = cluster.Timeout,
        };
        try
        {
            // No member can be added until all voters respond, which this waits for.
            for (var n = 1; n <= first; n++) await store.PromoteAsync(_addresses.StorePeer(n), cancellationToken);
            for (var n = first + 1; n <= cluster.Spec.Stores; n++) await JoinAsync(store, n, cancellationToken);
        }
        catch (CommandException e)
        {
            throw new CommandException($"{e.Message}; see `mk status` and the logs in {cluster.Paths.Logs}, and run `mk up` to go on");
        }

        await new GrowingStore(cluster, progress, time).FinishAsync(cancellationToken);
    }

    private async Task JoinAsync(StoreMembership store, int n, CancellationToken cancellationToken)
    {
        var (process, peerUrl) = (cluster.Process($"store-{n}"), _addresses.StorePeer(n));
        if (!(await store.ListAsync(cancellationToken)).Any(member => member.PeerUrl == peerUrl))
        {
            await SetAsideAsync(process, Path.Combine(cluster.Paths.Store(n), "member"), cancellationToken);
            await store.AddLearnerAsync(process.Name, peerUrl, cancellationToken);
        }

        await process.StartAsync(cancellationToken);
        await store.PromoteAsync(peerUrl, cancellationToken);
        progress.Line("✓", "store", $"{process.Name} has caught up, and votes");
    }

    /// <summary>Data that is in the folder of a new member belongs to a member that has been removed, or to another cluster.</summary>
    private static async Task SetAsideAsync(ClusterProcess process, string data, CancellationToken cancellationToken)
    {
        await process.StopAsync(cancellationToken);
        if (!Directory.Exists(data)) return;
        var place = 1;
        while (Directory.Exists($"{data}.before-join-{place}")) place++;
        Directory.Move(data, $"{data}.before-join-{place}");
    }
}
