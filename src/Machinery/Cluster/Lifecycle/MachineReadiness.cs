using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Waits for the processes of one machine. A wait that runs out says what was still wrong.</summary>
internal sealed class MachineReadiness(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan HintDelay = TimeSpan.FromSeconds(30);

    /// <summary>A process that has ended this often during a wait will not recover.</summary>
    private const int MaxRestarts = 3;

    /// <summary>Until the API responds through the machine's balancer, and its store has a majority.</summary>
    public async Task WaitForApiAsync(CancellationToken cancellationToken)
    {
        await using var client = cluster.ConnectAsNode();
        var others = string.Join(", ", ControlPlaneList.Load(cluster.Paths).Machines.Select(m => $"{m.Name} ({m.Address})"));
        await UntilAsync("the API", async limit =>
            (await client.Raw.SendAsync(HttpMethod.Get, "/readyz", null, null, null, limit).ConfigureAwait(false)).Status switch
            {
                System.Net.HttpStatusCode.OK => null,
                System.Net.HttpStatusCode.Unauthorized => "it refuses this machine's certificate; see `mk certs check-expiration`",
                System.Net.HttpStatusCode.Forbidden => throw Removed(),
                _ => $"it needs a majority of the control plane: {others}",
            }, cancellationToken, $"it needs a majority of the control plane: {others}").ConfigureAwait(false);
    }

    /// <summary>Until the Node is Ready. Without a pod network it cannot be, so it only needs its pod CIDR. That also shows that the
    /// controller manager runs, without which no machine can join.</summary>
    public async Task WaitForNodeAsync(CancellationToken cancellationToken)
    {
        await using var client = cluster.ConnectAsNode();
        var (machine, kubelet) = (cluster.Spec.Machine!, cluster.Process("kubelet"));
        await UntilAsync($"the node {machine.Name}", async limit =>
            await client.Resource<Node>().FindAsync(null, machine.Name, limit).ConfigureAwait(false) switch
            {
                null => "it has not registered; see `mk logs kubelet`",
                { Spec.PodCIDR: null or "" } when !machine.HasPodNetwork => "it has no pod CIDR yet; see `mk logs controller-manager`",
                var node when !machine.HasPodNetwork || ClusterReadiness.IsReady(node, kubelet.ReadRecord()) => null,
                var node => node.Status?.Conditions?.FirstOrDefault(c => c is { Type: "Ready", Status: not "True" })?.Message
                    ?? "it has no network for its pods yet; each node needs a /24 of the cluster's --pod-cidr",
            }, cancellationToken).ConfigureAwait(false);
    }

    public async Task WaitForHealthAsync(ClusterProcess process, CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(TimeSpan.FromSeconds(8));
        await UntilAsync(process.Name, async limit => !process.IsRunning ? "it is not running"
            : await HealthProbe.CheckAsync(process.Spec, http, limit).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Until the processes are healthy. One that the user has paused is only reported, and so is a store without space.</summary>
    public async Task WaitForProcessesAsync(Func<ProcessSpec, bool> includes, CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(TimeSpan.FromSeconds(8));
        foreach (var process in cluster.Processes.Where(p => includes(p.Spec)))
        {
            await UntilAsync(process.Name, async limit =>
            {
                if (process.Find() is not { } running) return "it is not running";
                var problem = running.IsPaused ? $"it is paused; run `mk resume {process.Name}`"
                    : await HealthProbe.CheckAsync(process.Spec, http, limit).ConfigureAwait(false);
                if (!running.IsPaused && problem?.Contains("NOSPACE", StringComparison.Ordinal) != true) return problem;
                progress.Lacks(process.Name, Installation.Hint(problem!));
                return null;
            }, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <param name="check">Returns what is wrong, or null.</param>
    /// <param name="unreachable">What to say in place of an error of the connection.</param>
    private async Task UntilAsync(string what, Func<CancellationToken, Task<string?>> check, CancellationToken cancellationToken,
        string? unreachable = null)
    {
        var (begin, isReported) = (time.GetTimestamp(), false);
        var restarts = cluster.Processes.ToDictionary(p => p, p => p.ReadRecord()?.Restarts ?? 0);
        while (await ProblemAsync(check, unreachable, cancellationToken).ConfigureAwait(false) is { } problem)
        {
            var waited = time.GetElapsedTime(begin);
            if (waited > cluster.Timeout)
                throw new ClusterException($"{what} is not ready after {cluster.Timeout.TotalSeconds:0.###}s: {problem}");
            if (waited > HintDelay && !isReported) progress.Line("…", "waiting", Installation.Hint($"for {what}: {problem}"));
            isReported = waited > HintDelay;
            // The machine works without its console, whose port may be taken.
            if (restarts.FirstOrDefault(r => r.Key.Spec.Kind != ProcessKind.Console
                && r.Key.ReadRecord()?.Restarts >= r.Value + MaxRestarts).Key is { } failing)
                throw new ClusterException($"{failing.Name} keeps ending; the end of its log:\n{LogTail.Of(failing.Spec.LogFile, 8)}"
                    + await RemedyAsync(failing, cancellationToken).ConfigureAwait(false));
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<string> RemedyAsync(ClusterProcess failing, CancellationToken cancellationToken)
    {
        if (failing.Spec.Kind != ProcessKind.Store || !StoreDamage.IsIn(failing.ReadRecord()?.Failure ?? "")) return "";
        var processes = await cluster.Monitor.ReadWholeClusterAsync(cancellationToken).ConfigureAwait(false);
        return $"\nIts data is damaged or lost. Fix: {StoreDamage.Remedy(failing.Name, processes)}";
    }

    private async Task<string?> ProblemAsync(Func<CancellationToken, Task<string?>> check, string? unreachable,
        CancellationToken cancellationToken)
    {
        try
        {
            return await check(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or StatusException)
        {
            return e is StatusException refusal && Departures.IsLockedOut(refusal) && !MachineFolder.IsJoining(cluster.Paths)
                ? throw Removed()
                : unreachable ?? e.Message;
        }
    }

    public ClusterException Removed() => new($"{cluster.Spec.Machine!.Name} has been removed from its cluster, or is locked out; "
        + "to use it again, run `mk reset`, which keeps its volumes and backups, and join anew");
}
