using MiniKube.Testing.Exploring.Deciding;

namespace MiniKube.Testing.Exploring.Runs;

/// <summary>Collects what is kept of a run when its cluster is gone.</summary>
internal sealed class RunRecorder(RunState run, Observer observer, Supervisor supervisor)
{
    private readonly DateTimeOffset _begun = DateTimeOffset.UtcNow;

    public OutputLog ScenarioOutput { get; } = new();

    private ExploreOptions Options => run.Options;

    /// <summary>Says why the operator of a first run has not become ready.</summary>
    public async Task<TestClusterException> StartErrorAsync(CancellationToken cancellationToken)
    {
        var outcome = await OutcomeAsync(null, null, hasFired: false, cancellationToken);
        var name = run.UpgradeStart is null ? "The operator" : "The new operator";
        return outcome.Error(outcome.Writes.FirstOrDefault(w => w.User == supervisor.User && w.Reason == "Forbidden") is { } refused
            ? $"{name} does not start, and {supervisor.User} lacks a permission: {refused}."
            : outcome.Exits.Count >= RunState.MaxExitsAtStart
            ? $"{name} keeps ending before it is ready. It must run until it is cancelled or killed.\n  {outcome.Exits[^1]}"
            : run.Seen.WhyNotReady is { } reason ? $"{name} does not become ready: {reason}"
            : $"{name} neither lists nor watches anything. Does it use the kubeconfig that it is given?");
    }

    public async Task<Outcome> OutcomeAsync(State? state, Failure? failure, bool hasFired, CancellationToken cancellationToken)
    {
        var writes = await observer.WritesAsync(run.Start, cancellationToken);

        // A step that did not wait for the operator may rightly fail.
        var isTooEarly = run.Trial?.Spans is not null && failure?.Kind == FindingKind.ScenarioFailed;
        var fired = hasFired && run.Trial?.HasMissed(writes) != true && !isTooEarly;
        var outcome = new Outcome(supervisor.User, fired, state, failure, writes, await observer.ReadsAsync(supervisor.User, cancellationToken))
        {
            ScenarioStart = run.ScenarioStart,
            UpgradeStart = run.UpgradeStart,
            Pauses = [.. run.Pauses],
            Watched = run.Watched,
            AlwaysComputes = run.AlwaysComputes,
            VolumeWarning = supervisor.VolumeWarning,
            DeadWebhooks = run.Trial is null ? await supervisor.ReportAsync() : [],
            Duration = DateTimeOffset.UtcNow - _begun,
        };
        if (run.Trial is not null && supervisor is { Exits.IsEmpty: true, RecoveredPanic: null } && run.Experiment.FailureOf(outcome) is null)
            return outcome with { State = null, Pauses = [] };

        var history = await observer.HistoryAsync(run.Experiment.RandomNames, run.Start, cancellationToken);
        history.Secrets.ForEach(Options.Secrets.Add);
        return outcome with
        {
            Record = RecordOf(writes, history),
            Failure = failure is null ? null : failure with { Problem = Options.Secrets.Hide(failure.Problem) },
            RecoveredPanic = supervisor.RecoveredPanic is { } panic ? Report.Shorten(Options.Secrets.Hide(panic)) : null,
            Exits = [.. supervisor.Exits.Select(Options.Secrets.Hide).Select(Report.Shorten)],
        };
    }

    private RunRecord RecordOf(List<Write> writes, History history)
    {
        var (effects, hit) = (history.Items.ToDictionary(effect => effect.Sequence), run.Trial?.HitIn(writes));
        var recorded = writes.Where(write => write.Changed || write.Reason is not null)
            .Select(write => RecordOf(write, effects.GetValueOrDefault(write.Sequence)) with { IsHit = write == hit });
        return new([.. recorded], [.. supervisor.Output.Lines.Select(Options.Secrets.Hide)])
        {
            ScenarioOutput = [.. ScenarioOutput.Lines.Select(Options.Secrets.Hide)],
        };
    }

    private RecordedWrite RecordOf(Write write, WriteEffect? effect)
    {
        var author = write.User == supervisor.User ? Author.Operator : write.OfUser ? Author.Scenario : Author.Kubernetes;
        var key = $"{author} {write.Verb} {write.Resource}/{write.Subresource} {effect?.Name} {write.Reason}";
        var refusal = FormattableString.Invariant($"{write.Code} {write.Reason}: {write.Message}").TrimStart('0', ' ').TrimEnd(':', ' ');
        return new(author, write.User, write.Time - _begun, write.Request, key)
        {
            Refusal = write.Reason is null ? null : Hide(refusal),
            Changes = effect?.Changes.ConvertAll(change => change with { Before = Hide(change.Before), After = Hide(change.After) }) ?? [],
            IsOfStart = write.Sequence <= run.ScenarioStart,
        };

        string? Hide(string? text) => text is null ? null : Options.Secrets.Hide(text);
    }
}
