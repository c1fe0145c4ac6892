using MiniKube.Testing.Exploring;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>In a run of a search, this replaces the wait for rest. Events that a fault holds back must not look like rest.</summary>
    internal Func<TimeSpan, TimeSpan, CancellationToken, Task>? RestInSearch { get; set; }

    /// <summary>In a run of a search, this is <see cref="WaitBetweenStepsAsync"/>.</summary>
    internal Func<CancellationToken, Task>? PauseInSearch { get; set; }

    /// <summary>In a run of a search, this stops the operator and starts another in its place. It ends when the new operator has done what
    /// it does at its start. The search then tries only crashes of the new operator.</summary>
    internal Func<TestOperator, CancellationToken, Task>? ReplaceOperatorInSearch { get; set; }

    /// <summary>In a run of a search, this keeps the output of the scenario for the report.</summary>
    internal Action<string>? ScenarioOutput { get; set; }

    /// <summary>In a search, this is told what the cluster's methods wait for. The text completes "waits for …".</summary>
    internal Action<string>? WaitingFor { get; set; }

    /// <summary>For a scenario that does not know what to wait for, and that calls this at the same places in each run. The search learns
    /// the state to wait for at each, compares it, and lets some faults last into the next step.</summary>
    /// <exception cref="TimeoutException">The cluster does not come to rest.</exception>
    internal Task WaitBetweenStepsAsync(CancellationToken cancellationToken) =>
        PauseInSearch?.Invoke(cancellationToken) ?? WaitForRestAsync(cancellationToken: cancellationToken);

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
        if (RestInSearch is { } inSearch) await inSearch(quiet, limit, cancellationToken).ConfigureAwait(false);
        else if (await new Observer(Api, []).RestAsync(quiet, limit, watcher: null, maxWrites: null, cancellationToken)
            .ConfigureAwait(false) is { AtRest: false } rest)
            throw new TimeoutException($"The cluster does not come to rest: {rest.Message}");
    }

    /// <summary>Searches for the bugs of an operator. Runs a scenario without faults and records the operator's writes, then repeats it
    /// with a fault at each point, and reports the runs that end differently. Each run has a fresh cluster, with the options of this one
    /// and with what has been applied to it. This cluster is not changed.</summary>
    /// <param name="testOperator">Starts the operator.</param>
    /// <param name="scenario">What a user does, such as creating an object, waiting for it and deleting it. It gets the cluster of the
    /// run and must use only that. It is called for several runs at once.</param>
    /// <param name="options">The operator's user, a check, what to ignore, and how long to wait.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>The findings. Call <see cref="ExploreResult.ThrowIfFound"/> to fail the test if there are any.</returns>
    /// <exception cref="TestClusterException">Without faults, the scenario fails or ends differently each time, or the operator does not
    /// start or never writes. Or no fault has fired.</exception>
    public Task<ExploreResult> ExploreAsync(TestOperator testOperator, Func<TestCluster, CancellationToken, Task> scenario,
        ExploreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(testOperator);
        ArgumentNullException.ThrowIfNull(scenario);
        (options ??= new ExploreOptions()).Validate();
        if (options.User is not null && testOperator.Program is not null)
            throw new ArgumentException("A local program has the service account of its pod, so User cannot be set.", nameof(options));

        // The search and the user's delegates run without the synchronization context of the test.
        var search = new Search(new Experiment(this, testOperator, scenario, options));
        return Task.Run(() => search.RunAsync(cancellationToken), cancellationToken);
    }
}
