using System.Diagnostics;

namespace MiniKube.Testing.Exploring;

/// <summary>One run of the scenario in a cluster of its own.</summary>
internal sealed partial class Run
{
    private const int MaxExitsAtStart = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A run that has been at rest for this long is waiting, and needs no processor.</summary>
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(3);

    private readonly Experiment _experiment;
    private readonly TestCluster _cluster;
    private readonly Observer _observer;
    private readonly Supervisor _supervisor;
    private readonly string _user;
    private readonly Trial? _trial;
    private readonly Action _idle;
    private bool? _watches;
    private long _start;

    private Run(Experiment experiment, TestCluster cluster, Observer observer, Supervisor supervisor, string user, Trial? trial,
        Action idle) =>
        (_experiment, _cluster, _observer, _supervisor, _user, _trial, _idle, _watches) =
        (experiment, cluster, observer, supervisor, user, trial, idle, experiment.Watches);

    private ExploreOptions Options => _experiment.Options;

    private string? Watcher => _watches == true ? _user : null;

    /// <param name="trial">Null for a run without faults.</param>
    /// <param name="idle">Called when the run only waits from now on, perhaps more than once.</param>
    public static async Task<Outcome> ExecuteAsync(Experiment experiment, Trial? trial, Action idle, CancellationToken cancellationToken)
    {
        var options = experiment.Options;
        await using var cluster = await experiment.Template.CopyAsync(cancellationToken);
        var user = await (options.User is null
            ? cluster.CreateUserAsync("operator", ["system:masters"], cancellationToken)
            : cluster.CopyUserAsync(options.User, cancellationToken));
        var observer = new Observer(cluster.Api, options.Ignore);
        await using var supervisor = new Supervisor(experiment, cluster, user, observer);
        return await new Run(experiment, cluster, observer, supervisor, user.Name, trial, idle).ExecuteAsync(cancellationToken);
    }

    private async Task<Outcome> ExecuteAsync(CancellationToken cancellationToken)
    {
        if (Options.Setup is not null && await CallAsync(Options.Setup, FindingKind.ScenarioFailed, cancellationToken) is { } failed)
            throw new TestClusterException($"ExploreOptions.Setup fails: {failed.Problem}");
        _start = await _observer.SequenceAsync(cancellationToken);
        if (_trial?.Fault is { } fault) _fault = await _cluster.InjectAsync(_user, fault, allowUnserved: true, cancellationToken);
        _cluster.RestInSearch = (quiet, timeout, token) =>
            SettleAsync(_experiment.IsConfirming && quiet < Options.Patience ? Options.Patience : quiet, timeout, token);
        _supervisor.Start();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _handling = HandleFaultAsync(end);
        var noticing = NoticeIdleAsync(end.Token);
        try
        {
            var failure = await StartAsync(end.Token) ?? await ScenarioAsync(end.Token) ?? await RewindAsync(end.Token);
            (var state, failure) = failure is null ? await FinishAsync(end.Token) : (null, failure);
            return await OutcomeAsync(state, failure, end.Token);
        }
        finally
        {
            await end.CancelAsync();
            await noticing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _handling;
        }
    }

    /// <summary>Waits until the operator watches, and has done what it does at its start.</summary>
    private async Task<Failure?> StartAsync(CancellationToken cancellationToken)
    {
        _watches ??= await FirstWatchAsync(cancellationToken);
        return NeverAtRest(await SettleAsync(Options.QuietPeriod, Options.Timeout, cancellationToken));
    }

    /// <returns>False if the operator has been listing for as long as the patience, and does not watch.</returns>
    private async Task<bool> FirstWatchAsync(CancellationToken cancellationToken)
    {
        var (begun, listing) = (Stopwatch.StartNew(), new Stopwatch());
        while (begun.Elapsed < Options.Timeout && _supervisor.Exits < MaxExitsAtStart)
        {
            var reads = await _observer.ReadsAsync(_user, cancellationToken);
            if (reads.Exists(r => r.OpenWatches > 0)) return true;
            if (reads.Count > 0) listing.Start();
            if (listing.Elapsed > Options.Patience) return false;
            await Task.Delay(PollInterval, cancellationToken);
        }

        var outcome = await OutcomeAsync(null, null, cancellationToken);
        throw outcome.Error(outcome.Writes.FirstOrDefault(w => w.User == _user && w.Reason == "Forbidden") is { } refused
            ? $"The operator does not start, and {_user} lacks a permission: {refused}."
            : _supervisor.Exits >= MaxExitsAtStart
            ? "The operator keeps ending before it watches anything. It must run until it is cancelled or killed."
            : "The operator neither lists nor watches anything. Does it use the kubeconfig that it is given?");
    }

    private Task<Failure?> ScenarioAsync(CancellationToken cancellationToken) =>
        CallAsync(_experiment.Scenario, FindingKind.ScenarioFailed, cancellationToken);

    /// <summary>Waits until the run is in the expected state, or has been in another one for as long as the patience. A write that changes
    /// only a time does not prolong this.</summary>
    private async Task<(State?, Failure?)> FinishAsync(CancellationToken cancellationToken)
    {
        State? state = null;
        var (sequence, unchanged, waited, isExpected) = (-1L, TimeSpan.Zero, TimeSpan.Zero, false);
        while (unchanged < Options.Patience)
        {
            var rest = await SettleAsync(Options.QuietPeriod, Options.Timeout, cancellationToken);
            if (!rest.AtRest) return (null, NeverAtRest(rest));
            (unchanged, waited) = (unchanged + Options.QuietPeriod, waited + Options.QuietPeriod);
            var previous = state;
            if (state is null || rest.Sequence != sequence)
            {
                (sequence, state) = (rest.Sequence, await _observer.StateAsync(_experiment.RandomNames, cancellationToken));
                isExpected = IsExpected(state) && await CheckAsync(cancellationToken) is null;
            }

            if (isExpected && await HasReactedAsync(waited, cancellationToken)) return (state, null);
            _idle();
            if (previous is null || previous == state || state.DifferencesFrom(previous, _experiment.Noise) is not [_, ..] changes)
                continue;
            if (waited > Options.Timeout)
                return (null, new(FindingKind.NeverAtRest, $"the state keeps changing:\n  {string.Join("\n  ", changes)}"));
            unchanged = TimeSpan.Zero;
        }

        return (state, await CheckAsync(cancellationToken));
    }

    private bool IsExpected(State state) =>
        _experiment.Expected is { } expected && state.DifferencesFrom(expected, _experiment.Noise) is [];

    private async Task<Failure?> CheckAsync(CancellationToken cancellationToken) =>
        Options.Check is null ? null : await CallAsync(Options.Check, FindingKind.CheckFailed, cancellationToken);

    /// <summary>Runs code of the user, which may block or ignore its token.</summary>
    private async Task<Failure?> CallAsync(Func<TestCluster, CancellationToken, Task> code, FindingKind kind,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Options.Timeout);
        var token = limit.Token;
        try
        {
            await Task.Run(() => code(_cluster, token), token).WaitAsync(token);
            return null;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return token.IsCancellationRequested
                ? new(kind, $"It does not end within the Timeout of {Options.Timeout}.")
                : Failure.Of(kind, e);
        }
    }

    private async Task NoticeIdleAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(IdlePeriod, cancellationToken);
        if (await _observer.RestAsync(IdlePeriod, Options.Timeout, null, null, cancellationToken) is { AtRest: true }) _idle();
    }

    private async Task<Outcome> OutcomeAsync(State? state, Failure? failure, CancellationToken cancellationToken)
    {
        var writes = await _observer.WritesAsync(_start, cancellationToken);
        var fired = await HasFiredAsync(cancellationToken) && !HasMissed(writes);
        return new(_user, fired, state, failure, writes, await _observer.ReadsAsync(_user, cancellationToken), _supervisor.Output);
    }

    private static Failure? NeverAtRest(Rest rest) => rest.AtRest ? null : new(FindingKind.NeverAtRest, rest.Message ?? "");
}
