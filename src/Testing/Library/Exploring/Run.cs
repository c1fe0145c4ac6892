using System.Diagnostics;

namespace MiniKube.Testing.Exploring;

/// <summary>One run of the scenario in a cluster of its own.</summary>
internal sealed partial class Run
{
    /// <summary>After so many exits, an operator is in a crash loop. Some exit once on purpose, when they have made a certificate.
    /// </summary>
    private const int MaxExitsAtStart = 4, MaxExitsInOneWait = 6;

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
    private readonly OutputLog _scenarioOutput = new();
    private readonly DateTimeOffset _begun = DateTimeOffset.UtcNow;
    private List<string> _watchedAtStart = [];
    private List<SavedKey> _keys = [];
    private Action<TimeSpan>? _setTimeout;
    private bool? _watches;
    private long _start, _scenarioStart = long.MaxValue;

    private Run(Experiment experiment, TestCluster cluster, Observer observer, Supervisor supervisor, Trial? trial, Action idle) =>
        (_experiment, _cluster, _observer, _supervisor, _user, _trial, _idle, _watches) =
        (experiment, cluster, observer, supervisor, supervisor.User, trial, idle, experiment.Watches);

    private ExploreOptions Options => _experiment.Options;

    private string? Watcher => _watches == true ? _user : null;

    /// <param name="trial">Null for a run without faults.</param>
    /// <param name="idle">Called when the run only waits from now on, perhaps more than once.</param>
    public static async Task<Outcome> ExecuteAsync(Experiment experiment, Trial? trial, Action idle, CancellationToken cancellationToken)
    {
        var options = experiment.Options;
        await using var cluster = await experiment.Template.CopyAsync(cancellationToken);
        var open = await experiment.Operator.PrepareAsync(cluster, options.User, cancellationToken);
        if (await CallAsync(options.Setup, cluster, options, null, cancellationToken) is { } problem)
            throw new TestClusterException($"{options.Wording.Option(nameof(options.Setup))} fails: {problem}");
        foreach (var key in trial is { Point.IsOfStart: true } ? [] : experiment.Keys) await key.WriteAsync(cluster, cancellationToken);
        await using var launcher = await open();
        var observer = new Observer(cluster.Api, options.Ignore);
        await using var supervisor = new Supervisor(experiment, cluster, launcher, observer);
        return await new Run(experiment, cluster, observer, supervisor, trial, idle).ExecuteAsync(cancellationToken);
    }

    private async Task<Outcome> ExecuteAsync(CancellationToken cancellationToken)
    {
        await _supervisor.ReportAsync();
        _start = await _observer.SequenceAsync(cancellationToken);
        _fault = await InjectAsync(cancellationToken);
        _cluster.RestInSearch = (quiet, timeout, token) =>
            SettleAsync(_experiment.IsConfirming && quiet < Options.Patience ? Options.Patience : quiet, timeout, token);
        (_cluster.PauseInSearch, _cluster.ScenarioOutput) = (PauseAsync, _scenarioOutput.Add);
        _supervisor.Start();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _handling = HandleFaultAsync(end);
        var noticing = NoticeIdleAsync(end.Token);
        try
        {
            var failure = await StartAsync(end.Token) ?? await ScenarioAsync(end.Token) ?? await RewindAsync(end.Token);
            (var state, failure) = failure is null ? await ReachAsync(_experiment.Expected, isEnd: true, end.Token) : (null, failure);
            return await OutcomeAsync(state, failure, end.Token);
        }
        finally
        {
            await end.CancelAsync();
            await noticing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _handling;
        }
    }

    /// <summary>Waits until the operator is ready, and has done what it does at its start.</summary>
    private async Task<Failure?> StartAsync(CancellationToken cancellationToken)
    {
        if (_watches is null) await LearnStartAsync(cancellationToken);
        else if (_trial is not { Point.IsOfStart: true }) await StartWritesAsync(cancellationToken);
        if (NeverAtRest(await SettleAsync(Options.QuietPeriod, Options.Timeout, cancellationToken)) is { } failure) return failure;
        _supervisor.Exits.Clear();
        _scenarioStart = await _observer.SequenceAsync(cancellationToken);
        return null;
    }

    /// <summary>An operator can be ready while it still makes a certificate. Gives it the patience for its usual writes.</summary>
    private async Task StartWritesAsync(CancellationToken cancellationToken)
    {
        var usual = _experiment.WrittenAtStart.Except(_experiment.Keys.Select(key => $"secrets {key.Namespace}/{key.Name}")).ToHashSet();
        if (usual.Count == 0 || await ReadyAsync(MaxExitsAtStart, cancellationToken) is not null) return;
        for (var waited = TimeSpan.Zero; waited < Options.Patience; waited += Options.QuietPeriod)
        {
            var writes = await _observer.WritesAsync(_start, cancellationToken);
            if (usual.IsSubsetOf(writes.Where(write => write.User == _user && write.Changed).Select(write => write.Target))) return;
            await Task.Delay(Options.QuietPeriod, cancellationToken);
        }
    }

    /// <summary>The first run gives the operator time to win its election and open all its watches. Later runs wait for those.</summary>
    private async Task LearnStartAsync(CancellationToken cancellationToken)
    {
        if (await ReadyAsync(MaxExitsAtStart, cancellationToken) is not null) throw await StartErrorAsync(cancellationToken);
        _watches = (await _observer.ReadsAsync(_user, cancellationToken)).Exists(reads => reads.OpenWatches > 0);
        await _observer.RestAsync(Options.Patience * ShareOfPatience, Options.Patience, Watcher, SpareWrites, cancellationToken);
        _watchedAtStart = [.. (await _observer.ReadsAsync(_user, cancellationToken)).Where(r => r.OpenWatches > 0).Select(r => r.Resource)];
        var writes = await _observer.WritesAsync(_start, cancellationToken);
        _keys = await SavedKey.ReadAsync(_cluster, writes.Where(write => write.User == _user), cancellationToken);
    }

    /// <returns>Why the operator does not become ready, or null when it is.</returns>
    private async Task<string?> ReadyAsync(int maxExits, CancellationToken cancellationToken)
    {
        for (var begun = Stopwatch.StartNew(); _supervisor.Exits.Count < maxExits; await Task.Delay(PollInterval, cancellationToken))
        {
            if (_supervisor.IsReady) return null;
            if (begun.Elapsed > Options.Timeout) return $"the operator is not ready: {_supervisor.WhyNotReady ?? "it watches nothing"}";
        }

        return $"the operator keeps ending:\n  {_supervisor.Exits.LastOrDefault()}";
    }

    private async Task<TestClusterException> StartErrorAsync(CancellationToken cancellationToken)
    {
        var outcome = await OutcomeAsync(null, null, cancellationToken);
        return outcome.Error(outcome.Writes.FirstOrDefault(w => w.User == _user && w.Reason == "Forbidden") is { } refused
            ? $"The operator does not start, and {_user} lacks a permission: {refused}."
            : outcome.Exits.Count >= MaxExitsAtStart
            ? $"The operator keeps ending before it is ready. It must run until it is cancelled or killed.\n  {outcome.Exits[^1]}"
            : _supervisor.WhyNotReady is { } reason ? $"The operator does not become ready: {reason}"
            : "The operator neither lists nor watches anything. Does it use the kubeconfig that it is given?");
    }

    private async Task<Failure?> ScenarioAsync(CancellationToken cancellationToken) =>
        await CallAsync(_experiment.Scenario, _cluster, Options, limit => _setTimeout = limit.CancelAfter, cancellationToken) is { } problem
            ? _failedPause ?? new(FindingKind.ScenarioFailed, problem)
            : null;

    private async Task<Failure?> CheckAsync(CancellationToken cancellationToken) =>
        await CallAsync(Options.Check, _cluster, Options, null, cancellationToken) is { } why ? new(FindingKind.CheckFailed, why) : null;

    /// <summary>Runs code of the user, which may block or ignore its token.</summary>
    /// <param name="starting">Gets the source of the timeout.</param>
    /// <returns>How it has failed, or null.</returns>
    private static async Task<string?> CallAsync(Func<TestCluster, CancellationToken, Task>? code, TestCluster cluster,
        ExploreOptions options, Action<CancellationTokenSource>? starting, CancellationToken cancellationToken)
    {
        if (code is null) return null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Timeout);
        starting?.Invoke(limit);
        var token = limit.Token;
        try
        {
            await Task.Run(() => code(cluster, token), token).WaitAsync(token);
            return null;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return token.IsCancellationRequested
                ? $"It does not end within the {options.Wording.Option(nameof(options.Timeout))} of {options.Timeout}."
                : (options.Wording == Wording.CSharp ? $"{e.GetType().Name}: {e.Message}" : e.Message).ReplaceLineEndings("\n");
        }
    }

    private async Task NoticeIdleAsync(CancellationToken cancellationToken)
    {
        do await Task.Delay(IdlePeriod, cancellationToken);
        while (!_supervisor.IsReady);
        if (await _observer.RestAsync(IdlePeriod, Options.Timeout, null, null, cancellationToken) is { AtRest: true }) _idle();
    }

    private static Failure? NeverAtRest(Rest rest) => rest.AtRest ? null : new(FindingKind.NeverAtRest, rest.Message ?? "");
}
