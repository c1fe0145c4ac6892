namespace MiniKube.Testing.Exploring;

/// <summary>What is kept of a run when its cluster is gone.</summary>
internal sealed partial class Run
{
    private async Task<Outcome> OutcomeAsync(State? state, Failure? failure, CancellationToken cancellationToken)
    {
        var writes = await _observer.WritesAsync(_start, cancellationToken);

        // A step that did not wait for the operator may rightly fail.
        var isTooEarly = _trial?.Spans is not null && failure?.Kind == FindingKind.ScenarioFailed;
        var fired = await HasFiredAsync(cancellationToken) && !HasMissed(writes) && !isTooEarly;
        var outcome = new Outcome(_user, fired, state, failure, writes, await _observer.ReadsAsync(_user, cancellationToken))
        {
            ScenarioStart = _scenarioStart,
            Pauses = [.. _pauses],
            WatchedAtStart = _watchedAtStart,
            Keys = _keys,
            VolumeWarning = _supervisor.VolumeWarning,
            DeadWebhooks = _trial is null ? await _supervisor.ReportAsync() : [],
            Duration = DateTimeOffset.UtcNow - _begun,
        };
        if (_trial is not null && _supervisor is { Exits.IsEmpty: true, RecoveredPanic: null } && _experiment.FailureOf(outcome) is null)
            return outcome with { State = null, Pauses = [] };

        var history = await _observer.HistoryAsync(_experiment.RandomNames, _start, cancellationToken);
        history.Secrets.ForEach(Options.Secrets.Add);
        return outcome with
        {
            Record = RecordOf(writes, history),
            Failure = failure is null ? null : failure with { Problem = Options.Secrets.Hide(failure.Problem) },
            RecoveredPanic = _supervisor.RecoveredPanic is { } panic ? Report.Shorten(Options.Secrets.Hide(panic)) : null,
            Exits = [.. _supervisor.Exits.Select(Options.Secrets.Hide).Select(Report.Shorten)],
        };
    }

    private RunRecord RecordOf(List<Write> writes, History history)
    {
        var (effects, hit) = (history.Items.ToDictionary(effect => effect.Sequence), HitIn(writes));
        var recorded = writes.Where(write => write.Changed || write.Reason is not null)
            .Select(write => RecordOf(write, effects.GetValueOrDefault(write.Sequence)) with { IsHit = write == hit });
        return new([.. recorded], [.. _supervisor.Output.Lines.Select(Options.Secrets.Hide)])
        {
            ScenarioOutput = [.. _scenarioOutput.Lines.Select(Options.Secrets.Hide)],
        };
    }

    private RecordedWrite RecordOf(Write write, WriteEffect? effect)
    {
        var author = write.User == _user ? Author.Operator : write.OfUser ? Author.Scenario : Author.Kubernetes;
        var key = $"{author} {write.Verb} {write.Resource}/{write.Subresource} {effect?.Name} {write.Reason}";
        var refusal = FormattableString.Invariant($"{write.Code} {write.Reason}: {write.Message}").TrimStart('0', ' ').TrimEnd(':', ' ');
        return new(author, write.User, write.Time - _begun, write.Request, key)
        {
            Refusal = write.Reason is null ? null : Hide(refusal),
            Changes = effect?.Changes.ConvertAll(change => change with { Before = Hide(change.Before), After = Hide(change.After) }) ?? [],
            IsOfStart = write.Sequence <= _scenarioStart,
        };

        string? Hide(string? text) => text is null ? null : Options.Secrets.Hide(text);
    }

    /// <summary>The write that the fault has hit, or at which it began.</summary>
    private Write? HitIn(List<Write> writes) => _trial is not { Point: var point } ? null
        : writes.Find(write => point.IsAttempt(write) && IsRefusedByFault(write)) ?? point.In(writes);
}
