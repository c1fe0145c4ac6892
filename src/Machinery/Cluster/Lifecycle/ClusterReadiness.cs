using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Waits until the API responds and every node is Ready, and sets up the pod networks meanwhile.</summary>
/// <param name="started">The processes that must keep running meanwhile, unless their node is locked out.</param>
internal sealed class ClusterReadiness(LocalCluster cluster, IReadOnlyList<ClusterProcess> started, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Times in the API have no fractions of a second.</summary>
    private static readonly TimeSpan TimeResolution = TimeSpan.FromSeconds(1);

    private string? _appliedNetworks;
    private string? _filterProblem;
    private List<int> _awaitedNodes = [];

    /// <exception cref="ClusterException">The API does not respond in time, or a process of the control plane has ended.</exception>
    public Task WaitForApiAsync(CancellationToken cancellationToken) => WaitAsync(async (client, limit) =>
    {
        await progress.StepAsync("API", () => UntilAsync(() => IsApiReadyAsync(client, limit), limit),
            _ => "responds through the load balancer").ConfigureAwait(false);
        return await UntilAsync(async () => await ConnectNodesAsync(client, limit).ConfigureAwait(false), limit).ConfigureAwait(false);
    }, cancellationToken);

    /// <summary>Waits for the imports of the nodes that are not locked out, and returns how many of them have imported something.</summary>
    /// <exception cref="ClusterException">One of them fails or does not end in time, or a process has ended.</exception>
    public Task<int> WaitForImportsAsync(Dictionary<int, Task<bool>> imports, CancellationToken cancellationToken) =>
        WaitAsync(async (client, limit) =>
        {
            var nodes = await UntilAsync(() => FinishedNodesAsync(client, n => imports[n].IsCompleted, limit), limit,
                wake: Task.WhenAll(imports.Values)).ConfigureAwait(false);
            return (await Task.WhenAll(nodes.Select(n => imports[n])).ConfigureAwait(false)).Count(isNew => isNew);
        }, cancellationToken);

    /// <summary>The nodes that have no Node object and are not locked out.</summary>
    public Task<List<int>> UnregisteredNodesAsync(CancellationToken cancellationToken) => WaitAsync((client, limit) =>
        UntilAsync(async () =>
        {
            var registered = await ConnectNodesAsync(client, limit).ConfigureAwait(false);
            var nodes = await FinishedNodesAsync(client, _ => true, limit).ConfigureAwait(false);
            return nodes?.FindAll(n => registered.All(r => r.Name != ClusterNetwork.NodeName(n)));
        }, limit), cancellationToken);

    /// <summary>Leaves out the processes in the containers of locked-out nodes, which may be stopped or refuse to start them.</summary>
    public Task<List<ClusterProcess>> StartableAsync(IEnumerable<ClusterProcess> processes, CancellationToken cancellationToken) =>
        WaitAsync(async (client, limit) =>
        {
            var nodes = await UntilAsync(() => FinishedNodesAsync(client, _ => true, limit), limit).ConfigureAwait(false);
            return processes.Where(p => p.Container is null || p.Spec.Node == 0 || nodes.Contains(p.Spec.Node)).ToList();
        }, cancellationToken);

    /// <exception cref="ClusterException">The nodes or their proxies are not ready in time, or a process has ended.</exception>
    public async Task<ReadyNodes> WaitForNodesAsync(CancellationToken cancellationToken)
    {
        var nodes = await WaitForKubeletsAsync(cancellationToken).ConfigureAwait(false);
        var proxies = started.Where(p => p.Spec.Kind == ProcessKind.Proxy && nodes.Numbers.Contains(p.Spec.Node) && p.PausedAt is null);
        using var http = HealthProbe.CreateClient(ProbeTimeout);
        await new ProxyReadiness((proxy, token) =>
            {
                RequireProcesses(process => process == proxy);
                return HealthProbe.CheckAsync(proxy, http, token);
            }, cluster.Timeout, time)
            .WaitAsync(proxies.Select(p => p.Spec), cancellationToken).ConfigureAwait(false);
        return nodes;
    }

    private Task<ReadyNodes> WaitForKubeletsAsync(CancellationToken cancellationToken) => WaitAsync(async (client, limit) =>
    {
        var nodes = await progress.StepAsync("nodes", () => UntilAsync(() => ReadyNodesAsync(client, limit), limit),
            n => $"{n.Numbers.Count} Ready").ConfigureAwait(false);
        if (_filterProblem is not null)
            progress.Line("!", "network", $"the bridge cannot check source addresses, so nodes can forge them: {_filterProblem}");
        await RetryAsync(() => StaticControlPlane.LabelNodesAsync(client, nodes.Numbers, limit), limit).ConfigureAwait(false);
        return nodes;
    }, cancellationToken);

    private async Task<T> WaitAsync<T>(Func<KubeClient, CancellationToken, Task<T>> wait, CancellationToken cancellationToken)
    {
        await using var client = cluster.Connect();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(cluster.Timeout);
        try
        {
            return await wait(client, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new ClusterException(TimeoutText(_awaitedNodes.ConvertAll(ClusterNetwork.NodeName), cluster.Paths.Logs, cluster.Timeout));
        }
    }

    /// <param name="nodes">Those that were still being waited for.</param>
    internal static string TimeoutText(IReadOnlyList<string> nodes, string logs, TimeSpan timeout) =>
        $"the cluster is not ready after {timeout.TotalSeconds:0.###}s; on a slow machine, wait longer with `mk up --timeout`. "
        + $"See `mk status` and the logs in {logs}" + (nodes.Count == 0 ? ""
            : $"\nStill waiting for {string.Join(", ", nodes)}; see `mk describe node NODE`.\n"
            + "To go on without a node, lock it out: `mk create configmap locked-out-NODE -n kube-system`. "
            + "This denies it all access to the API until you delete that ConfigMap.\n"
            + "To remove the node permanently, also run `mk delete node NODE`, which discards its labels, taints and pod network.");

    private static async Task<string?> IsApiReadyAsync(KubeClient client, CancellationToken cancellationToken) =>
        (int)(await client.Raw.SendAsync(HttpMethod.Get, "/readyz", null, null, null,
            cancellationToken).ConfigureAwait(false)).Status == 200 ? "ready" : null;

    private IEnumerable<string> NodeNames => cluster.Plan.NodeNumbers.Select(ClusterNetwork.NodeName);

    /// <summary>Updates the bridge's filter and the routes for the registered nodes, and returns these nodes. They need not be Ready,
    /// because one node could then keep the others unprotected.</summary>
    private async Task<IReadOnlyList<Node>> ConnectNodesAsync(KubeClient client, CancellationToken cancellationToken)
    {
        var listed = await client.Resource<Node>().ListAsync(null, null, cancellationToken).ConfigureAwait(false);
        var nodes = listed.Items.IntersectBy(NodeNames, n => n.Name).ToList();
        var networks = string.Join('\n', nodes.Select(n => $"{n.Name} {n.AllowsAnyPodAddress} {string.Join(' ', n.PodCidrs)}"));
        if (networks == _appliedNetworks) return nodes;
        _filterProblem = await cluster.Nodes.FilterSourcesAsync(nodes, cancellationToken).ConfigureAwait(false);
        await BridgeNetwork.RouteAsync(cluster.Plan, nodes, cancellationToken).ConfigureAwait(false);
        _appliedNetworks = networks;
        return nodes;
    }

    /// <returns>Null while a node is neither Ready nor locked out.</returns>
    private async Task<ReadyNodes?> ReadyNodesAsync(KubeClient client, CancellationToken cancellationToken)
    {
        var nodes = await ConnectNodesAsync(client, cancellationToken).ConfigureAwait(false);
        var kubelets = cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Kubelet).ToDictionary(p => p.Name);
        var ready = nodes.Where(n => IsReady(n, kubelets.GetValueOrDefault("kubelet-" + n.Name)?.ReadRecord())).ToList();
        var finished = await FinishedNodesAsync(client, n => ready.Exists(r => r.Name == ClusterNetwork.NodeName(n)), cancellationToken)
            .ConfigureAwait(false);
        if (finished is null) return null;
        var lockedOut = nodes.Select(n => n.Name).Except(finished.Select(ClusterNetwork.NodeName)).ToList();
        return new ReadyNodes(finished, lockedOut);
    }

    /// <returns>The nodes that are not locked out; null while one of them has not finished.</returns>
    private async Task<List<int>?> FinishedNodesAsync(KubeClient client, Predicate<int> isFinished, CancellationToken cancellationToken)
    {
        var maps = await client.Metadata(BuiltInResources.Of<ConfigMap>()).ListAsync("kube-system", null, cancellationToken)
            .ConfigureAwait(false);
        var nodes = cluster.Plan.NodeNumbers.Where(n => maps.Items.All(m => m.Name != $"locked-out-{ClusterNetwork.NodeName(n)}")).ToList();
        RequireProcesses(p => nodes.Contains(p.Node));
        _awaitedNodes = nodes.FindAll(n => !isFinished(n));
        return _awaitedNodes.Count == 0 ? nodes : null;
    }

    /// <summary>
    /// Whether the kubelet has reported Ready since it was started. The store may still contain the status of an earlier run.
    /// A node that registers again is Ready before it has its pod CIDR, which the routes need.
    /// </summary>
    /// <param name="kubelet">Null if the node is not part of the cluster.</param>
    internal static bool IsReady(Node node, ProcessRecord? kubelet) =>
        kubelet is not null && node.PodCidrs.Count > 0
            && node.Status?.Conditions?.Any(c => c is { Type: "Ready", Status: "True" }
                && kubelet.StartedAt - c.LastHeartbeatTime?.Value <= TimeResolution) == true;

    /// <summary>Repeats the check until it returns a value.</summary>
    /// <param name="wake">Ends one pause early.</param>
    private async Task<T> UntilAsync<T>(Func<Task<T?>> ask, CancellationToken cancellationToken, Task? wake = null)
        where T : class
    {
        while (true)
        {
            T? answer = null;
            await RetryAsync(async () => answer = await ask().ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
            if (answer is not null) return answer;
            var pause = Task.Delay(PollInterval, time, cancellationToken);
            if (await Task.WhenAny(pause, wake ?? pause).ConfigureAwait(false) == wake) wake = null;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Repeats failed requests. The load balancer and the API servers behind it may still be starting.</summary>
    private async Task RetryAsync(Func<Task> request, CancellationToken cancellationToken)
    {
        while (true)
        {
            // Only the API can tell whether a worker node is locked out.
            RequireProcesses(p => p.Node == 0 || ClusterNetwork.IsControlPlaneNode(p.Node));
            try
            {
                await request().ConfigureAwait(false);
                return;
            }
            catch (Exception e) when (e is HttpRequestException or StatusException or IOException)
            {
                await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private void RequireProcesses(Predicate<ProcessSpec> isRequired)
    {
        // The cluster works without its console, whose port may be taken.
        if (started.FirstOrDefault(p => p.Spec.Kind != ProcessKind.Console && isRequired(p.Spec) && !p.IsRunning) is { } ended)
            throw new ClusterException($"{ended.Name} has ended; the end of its log:\n{LogTail.Of(ended.Spec.LogFile, 8)}\nSee `mk doctor`.");
    }
}

/// <param name="Numbers">Those of all nodes that are not locked out.</param>
/// <param name="LockedOut">The names of the nodes that are locked out but still registered.</param>
internal sealed record ReadyNodes(List<int> Numbers, List<string> LockedOut);
