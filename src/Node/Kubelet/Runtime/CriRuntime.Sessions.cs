namespace MiniKube.Node.Kubelet.Runtime;

public sealed partial class CriRuntime
{
    /// <summary>Twice this is less than the metrics server waits.</summary>
    private static readonly TimeSpan StatsTimeout = TimeSpan.FromSeconds(4);

    public async Task<Cri.ExecSyncResponse> ExecSyncAsync(string id, IEnumerable<string> command, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var request = new Cri.ExecSyncRequest { ContainerId = id, Timeout = (long)Math.Ceiling(timeout.TotalSeconds) };
        request.Cmd.AddRange(command);
        try
        {
            return await Call(_runtime.ExecSyncAsync(request, Options(cancellationToken, timeout + CallTimeout)), cancellationToken);
        }
        catch (RuntimeException e) when (e.Code == "DeadlineExceeded")
        {
            throw new TimeoutException($"command {string.Join(' ', request.Cmd)} timed out", e);
        }
    }

    public async Task<Uri> ExecAsync(Cri.ExecRequest request, CancellationToken cancellationToken) =>
        new((await Call(_runtime.ExecAsync(request, Options(cancellationToken)), cancellationToken)).Url);

    public async Task<Uri> AttachAsync(Cri.AttachRequest request, CancellationToken cancellationToken) =>
        new((await Call(_runtime.AttachAsync(request, Options(cancellationToken)), cancellationToken)).Url);

    public Task ReopenContainerLogAsync(string id, CancellationToken cancellationToken) =>
        Call(_runtime.ReopenContainerLogAsync(new Cri.ReopenContainerLogRequest { ContainerId = id }, Options(cancellationToken)),
            cancellationToken);

    /// <summary>A pod can make the start of its container hang, and with it every call that asks for its statistics. Such a pod is left
    /// out, so that evictions and the metrics of the others go on.</summary>
    public async Task<IReadOnlyList<Cri.ContainerStats>> ListContainerStatsAsync(CancellationToken cancellationToken)
    {
        if (await StatsAsync("", cancellationToken) is { } all) return all;
        var sandboxes = await ListPodSandboxesAsync(null, cancellationToken);
        var ofPods = await Task.WhenAll(sandboxes.Select(s => StatsAsync(s.Id, cancellationToken)));
        return ofPods.Any(stats => stats is not null)
            ? [.. ofPods.SelectMany(stats => stats ?? [])]
            : throw new RuntimeException("DeadlineExceeded", "the runtime did not return the statistics of any pod in time");
    }

    /// <param name="sandboxId">Empty for all.</param>
    /// <returns>Null if the runtime did not answer in time, or its response is too large.</returns>
    private async Task<IReadOnlyList<Cri.ContainerStats>?> StatsAsync(string sandboxId, CancellationToken cancellationToken)
    {
        var request = new Cri.ListContainerStatsRequest { Filter = new Cri.ContainerStatsFilter { PodSandboxId = sandboxId } };
        try
        {
            var options = Options(cancellationToken, StatsTimeout);
            var started = time.GetTimestamp();
            var response = await Call(_runtime.ListContainerStatsAsync(request, options), cancellationToken);
            // At the deadline, containerd reports success with what it has collected so far.
            return time.GetElapsedTime(started) < StatsTimeout * 0.9 ? response.Stats : null;
        }
        catch (RuntimeException e) when (e.Code == "DeadlineExceeded" || e.IsTooLarge)
        {
            return null;
        }
    }
}
