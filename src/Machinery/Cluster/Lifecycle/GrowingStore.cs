using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>What the processes of a cluster need while its store gets more members. <c>mk</c> adds the members themselves, because this
/// library does not speak the store's protocol.</summary>
public sealed class GrowingStore(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long the load balancer may take to notice that an API server is back.</summary>
    private static readonly TimeSpan BalancerDelay = TimeSpan.FromSeconds(1);

    /// <summary>Restarts the API servers that do not know all members, one at a time, and notes that the store has grown. Call it when
    /// all members vote.</summary>
    /// <exception cref="ClusterException">An API server does not return.</exception>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        foreach (var server in cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.ApiServer && !KnowsAllMembers(p)))
        {
            await progress.StepAsync("store", () => RestartAsync(server, cancellationToken),
                knowsAll => knowsAll ? $"{server.Name} restarted with all members" : null).ConfigureAwait(false);
            if (!KnowsAllMembers(server))
                progress.Line("!", "store", $"the manifest of {server.Name} has been edited; set {MembersFlag} in it");
        }

        (cluster.Spec with { StoresGrowingFrom = null }).Save(cluster.Paths);
    }

    /// <summary>Whether a process is a new member that has no data yet, and so cannot start before it has been added to the store. One
    /// that has data may be needed for the quorum.</summary>
    internal static bool HasNotJoined(LocalCluster cluster, ClusterProcess process) => cluster.Spec.StoresGrowingFrom is { } first
        && Enumerable.Range(first + 1, cluster.Spec.Stores - first).Any(n => process.Name == $"store-{n}"
            && Path.Combine(cluster.Paths.Store(n), "member", "wal") is var log
            && !(Directory.Exists(log) && Directory.EnumerateFiles(log, "*.wal").Any()));

    private string MembersFlag => $"--etcd-servers={cluster.Plan.Addresses.Stores}";

    private bool KnowsAllMembers(ClusterProcess server) => server.ReadArguments()?.Contains(MembersFlag) == true;

    private async Task<bool> RestartAsync(ClusterProcess server, CancellationToken cancellationToken)
    {
        var others = cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.ApiServer && p != server && p.IsRunning);
        foreach (var other in others) await WaitAsync(other, cancellationToken).ConfigureAwait(false);
        await Task.Delay(BalancerDelay, time, cancellationToken).ConfigureAwait(false);
        await server.StopAsync(cancellationToken).ConfigureAwait(false);
        if (server.Spec.StaticPod is null) await server.StartAsync(cancellationToken).ConfigureAwait(false);
        else await StartStaticPodsAsync(cancellationToken).ConfigureAwait(false);
        await WaitAsync(server, cancellationToken).ConfigureAwait(false);
        await WaitAsync(cluster.Processes.First(p => p.Spec.Kind == ProcessKind.LoadBalancer), cancellationToken).ConfigureAwait(false);
        return KnowsAllMembers(server);
    }

    /// <summary>Unlike the start of one process, this writes the new manifest.</summary>
    private async Task StartStaticPodsAsync(CancellationToken cancellationToken)
    {
        var programs = cluster.Processes.Where(p => p.Spec.StaticPod is not null).Select(p => p.Spec.FileName).Distinct();
        var image = await ProgramImage.OfControlPlaneAsync(programs, cancellationToken).ConfigureAwait(false);
        await new StaticControlPlane(cluster).StartAsync(image, cancellationToken).ConfigureAwait(false);
    }

    private async Task WaitAsync(ClusterProcess process, CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(ProbeTimeout);
        var begin = time.GetTimestamp();
        while (await HealthProbe.CheckAsync(process.Spec, http, cancellationToken).ConfigureAwait(false) is { } problem)
        {
            if (time.GetElapsedTime(begin) > cluster.Timeout)
                throw new ClusterException(
                    $"{process.Name} is not ready: {problem}; see `mk logs {process.Name}`, and run `mk up` to go on");
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
