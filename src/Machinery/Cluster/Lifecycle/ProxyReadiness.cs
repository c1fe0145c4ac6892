using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Waits until proxies have written their rules. A node is Ready without them, but no Service works on it.</summary>
/// <param name="check">Returns why a proxy is not healthy, or null.</param>
internal sealed class ProxyReadiness(Func<ProcessSpec, CancellationToken, Task<string?>> check, TimeSpan timeout, TimeProvider time)
{
    /// <summary>In the health check of a proxy whose rules the kernel has refused.</summary>
    private const string Refusal = "cannot write";

    /// <summary>Enough for a proxy to try again several times.</summary>
    private static readonly TimeSpan MaxRefusal = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <exception cref="ClusterException">One of them keeps failing, or is not healthy in time.</exception>
    public Task WaitAsync(IEnumerable<ProcessSpec> proxies, CancellationToken cancellationToken) =>
        Task.WhenAll(proxies.Select(proxy => WaitAsync(proxy, cancellationToken)));

    private async Task WaitAsync(ProcessSpec proxy, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        long? refusedSince = null;
        while (await check(proxy, cancellationToken).ConfigureAwait(false) is { } problem)
        {
            refusedSince = problem.Contains(Refusal, StringComparison.Ordinal) ? refusedSince ?? time.GetTimestamp() : null;
            if (time.GetElapsedTime(begin) > timeout || (refusedSince is { } since && time.GetElapsedTime(since) > MaxRefusal))
                throw new ClusterException(
                    $"Services do not work, because {proxy.Name} is not healthy: {problem}\nSee `mk logs {proxy.Name}`.");
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
