using MiniKube.Testing.Comparing;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Deciding;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Runs;

/// <summary>Collects what is kept of a run when its cluster is gone.</summary>
internal sealed class RunRecorder(RunState run, TestCluster cluster, Observer observer, Supervisor supervisor)
{
    private const int LinesInNotices = 3;

    private readonly DateTimeOffset _begun = DateTimeOffset.UtcNow;
    private readonly string _firstUser = supervisor.User;

    public OutputLog ScenarioOutput { get; } = new();

    private ExploreOptions Options => run.Options;

    private string ImageAdvice => "The program does not get the ENV of its image. If that sets a port, for example, set the variable with "
        + (Options.Wording == Wording.CSharp ? "LocalProgram.Environment." : "--env.");

    /// <summary>Returns the last write and the operator's last lines, while the run goes on.</summary>
    public async Task<IEnumerable<string>> LatestAsync(CancellationToken cancellationToken)
    {
        var output = supervisor.Output.Lines.TakeLast(LinesInNotices).ToList();
        var write = (await observer.WritesAsync(run.Start, cancellationToken)).FindLast(write => write.Changed || write.Reason is not null);

        // The lines may be shown only when the values of this run's Secrets are known.
        run.Secrets.AddAll(await observer.SecretsAsync(cancellationToken));
        var author = write?.User == supervisor.User ? "operator" : write?.OfUser == true ? "scenario" : write?.User;
        List<string> lines = write is null ? [] : [$"The last write: {author}: {write}"];
        lines.Add(output is [] ? "The operator has printed nothing." : "The operator's last lines:");
        return lines.Concat(output.Select(line => $"  {line}"));
    }

    /// <summary>Says why the operator of a first run has not become ready.</summary>
    public async Task<SearchException> StartErrorAsync(CancellationToken cancellationToken)
    {
        var outcome = await OutcomeAsync(null, null, hasFired: false, cancellationToken);
        var (name, exits) = (run.UpgradeStart is null ? "The operator" : "The new operator", run.Seen.Exits);
        return outcome.Error(outcome.SearchedWrites.FirstOrDefault(w => w.User == supervisor.User && w.Reason == "Forbidden") is { } refused
            ? $"{name} does not start, and {supervisor.User} lacks a permission: {refused}."
            : exits.Count >= RunState.MaxExitsAtStart
            ? $"{name} keeps ending before it is ready. It must run until it is cancelled or killed.\n  {Show(exits[^1])}"
            : run.Seen.WhyNotReady is { } reason ? $"{name} does not become ready: {reason}\n{ImageAdvice}"
            : $"{name} neither lists nor watches anything. Does it use the kubeconfig that it is given?");
    }

    public async Task<Outcome> OutcomeAsync(State? state, Failure? failure, bool hasFired, CancellationToken cancellationToken)
    {
        var usage = await observer.UsageAsync(cancellationToken);
        var outcome = await ReadAsync(state, failure, hasFired, cancellationToken) with { UsedPermissions = usage.Permissions };
        var hasPassed = run.Trial is not null && run.Experiment.FailureOf(WithDisruptions(outcome)) is null;

        // Texts may be shown only when the values of this run's Secrets are known.
        var hasRemarks = supervisor is not { Exits.IsEmpty: true, RecoveredPanic: null }
            || supervisor.Warnings.Any() || usage.Refusals is not [];
        var history = hasPassed && !hasRemarks ? null
            : await observer.HistoryAsync(run.Experiment.RandomNames, run.Start, cancellationToken);
        run.Secrets.AddAll(history?.Secrets ?? []);
        outcome = outcome with { Remarks = [.. RemarksOn(outcome, usage).DistinctBy(remark => remark.Key)] };
        if (hasPassed) return outcome with { State = null, Pauses = [], Writes = outcome.Fired ? [] : outcome.Writes };
        return WithDisruptions(outcome) with
        {
            Record = RecordOf(outcome, history!),
            Failure = failure?.Without(run.Secrets),
        };
    }

    private async Task<Outcome> ReadAsync(State? state, Failure? failure, bool hasFired, CancellationToken cancellationToken)
    {
        var writes = await observer.WritesAsync(run.Start, cancellationToken);
        writes.RemoveAll(write => write.Sequence > run.ResyncStart);
        var searched = writes.FindAll(write => !(write.Sequence <= run.UpgradeStart));

        // A step that did not wait for the operator may rightly fail.
        var isTooEarly = run.Trial?.Spans is not null && failure?.Kind == FindingKind.ScenarioFailed;
        var sawBothEdits = run.Trial?.MissesEdit == true && !run.HasSpannedStep;
        var fired = hasFired && run.Trial?.HasMissed(searched) != true && !isTooEarly && !sawBothEdits;
        return new(supervisor.User, fired, state, failure, writes, await observer.ReadsAsync(supervisor.User, cancellationToken))
        {
            FirstUser = _firstUser,
            ScenarioStart = run.ScenarioStart,
            UpgradeStart = run.UpgradeStart,
            Pauses = [.. run.Pauses],
            Hit = run.Trial?.Handling == Handling.Rewind ? null : run.Trial?.HitIn(searched),
            HasLostResponse = Fault.LoseResponse().Equals(run.Trial?.Fault),
            ReadRequests = run.Trial is null ? await observer.OperatorReadsAsync(cancellationToken) : [],
            UncalledAnswers = run.Trial is null ? await supervisor.UncalledAnswersAsync(cancellationToken) : [],
            Watched = run.Watched,
            AlwaysComputes = run.AlwaysComputes,
            Heals = run.Heals,
            DeadWebhooks = run.Trial is null ? await supervisor.ReportAsync() : [],
            Grants = run.Experiment.Expected is null ? await Permissions.GrantsAsync(cluster.Api, supervisor.User, cancellationToken) : [],
            Duration = DateTimeOffset.UtcNow - _begun,
        };
    }

    private Outcome WithDisruptions(Outcome outcome) => outcome.UpgradeStart is not null && run.LastPause is { State: not null } before
        ? outcome with { Disruptions = Disruption.Of(before, outcome) }
        : outcome;

    private IEnumerable<Remark> RemarksOn(Outcome outcome, UsageReport usage) =>
    [
        .. supervisor.Warnings.Select(warning => Remark.Of("", run.Secrets.Hide(warning))),
        .. usage.Refusals.Select(refusal => Remark.Of(refusal, Options.Wording, run.Secrets)),
        .. supervisor.Exits.Select(line => Remark.Of("The operator ended by itself", Show(line))),
        .. new[] { supervisor.RecoveredPanic }.OfType<string>().Select(line => Remark.Of("The operator panicked", Show(line))),
        .. outcome.Writes.Where(write => outcome.IsOfOperator(write) && write.LacksPermission)
            .Select(write => Remark.Of("The operator lacked a permission", (write with { Name = "", Namespace = "" }).Request)),
    ];

    private string Show(string line) => Report.Shorten(run.Secrets.Hide(line));

    private RunRecord RecordOf(Outcome outcome, History history)
    {
        var (effects, hit) = (history.Items.ToDictionary(effect => effect.Sequence), run.Trial?.HitIn([.. outcome.SearchedWrites]));
        var recorded = outcome.Writes.Where(write => write.Changed || write.Reason is not null).Select(write =>
            RecordOf(write, outcome.IsOfOperator(write), effects.GetValueOrDefault(write.Sequence)) with { IsHit = write == hit });
        List<string> log = [.. supervisor.Output.Lines.Select(run.Secrets.Hide)];
        return new([.. recorded], log)
        {
            FaultLine = outcome.Hit is not null ? supervisor.Output.CountBefore(outcome.Hit.Time)
                : run.Trial is not null && log.IndexOf(Supervisor.Restarted) is >= 0 and var restart ? restart : null,
            ScenarioOutput = [.. ScenarioOutput.Lines.Select(run.Secrets.Hide)],
        };
    }

    private RecordedWrite RecordOf(JournalEntry write, bool isOfOperator, WriteEffect? effect)
    {
        var author = isOfOperator ? Author.Operator : write.OfUser ? Author.Scenario : Author.Kubernetes;
        var key = $"{author} {write.Verb} {write.Resource}/{write.Subresource} {effect?.Name} {write.Reason}";
        var refusal = FormattableString.Invariant($"{write.Code} {write.Reason}: {write.Message}").TrimStart('0', ' ').TrimEnd(':', ' ');
        return new(author, write.User, write.Time - _begun, write.Request, key)
        {
            Refusal = write.Reason is null ? null : Hide(refusal),
            Changes = effect?.Changes.ConvertAll(change => change with { Before = Hide(change.Before), After = Hide(change.After) }) ?? [],
            IsOfStart = write.Sequence <= run.ScenarioStart,
            Step = run.Pauses.Count(pause => pause.Sequence < write.Sequence),
        };

        string? Hide(string? text) => text is null ? null : run.Secrets.Hide(text);
    }
}
