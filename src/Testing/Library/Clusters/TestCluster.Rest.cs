using MiniKube.Testing.Clusters;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>The run of a search to which this cluster belongs, or null.</summary>
    internal ISearchRun? SearchRun { get; set; }

    /// <summary>In a search, this is told what the cluster's methods wait for. The text completes "waits for …".</summary>
    internal Action<string>? WaitingFor { get; set; }

    /// <summary>For a scenario that does not know what to wait for, and that calls this at the same places in each run. The search learns
    /// the state to wait for at each, compares it, and lets some faults last into the next step.</summary>
    /// <exception cref="TimeoutException">The cluster does not come to rest.</exception>
    internal Task WaitBetweenStepsAsync(CancellationToken cancellationToken) =>
        SearchRun?.WaitBetweenStepsAsync(cancellationToken) ?? WaitForRestAsync(cancellationToken: cancellationToken);

    /// <summary>Waits until nothing has happened for a while: no write has changed anything apart from Leases, Events and the status of
    /// nodes, no refused write is being retried, and no request is in flight. On a busy machine, both periods are up to five times as long.
    /// </summary>
    /// <param name="quietPeriod">For how long nothing must happen; one second if null. It must be longer than the pauses that your
    /// operator makes in its work.</param>
    /// <param name="timeout">How long to wait beyond the quiet period; <see cref="TestClusterOptions.WaitTimeout"/> if null.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time is up. The message says who keeps writing what.</exception>
    public async Task WaitForRestAsync(TimeSpan? quietPeriod = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        var (quiet, limit) = (quietPeriod ?? TimeSpan.FromSeconds(1), (timeout ?? Options.WaitTimeout).OrInfinite());
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(quiet, TimeSpan.Zero, nameof(quietPeriod));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(quiet, TimeSpan.FromHours(1), nameof(quietPeriod));
        if (limit != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(timeout));
        if (SearchRun is { } run) await run.WaitForRestAsync(quiet, limit, cancellationToken).ConfigureAwait(false);
        else if (await new Observer(Api, []).RestAsync(quiet, limit, watcher: null, maxWrites: null, cancellationToken)
            .ConfigureAwait(false) is { AtRest: false } rest)
            throw new TimeoutException($"The cluster does not come to rest: {rest.Message}");
    }
}
