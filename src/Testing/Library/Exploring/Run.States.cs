using System.Diagnostics;

namespace MiniKube.Testing.Exploring;

/// <summary>How a run waits for the states that it should reach.</summary>
internal sealed partial class Run
{
    private readonly List<Pause> _pauses = [];
    private Failure? _failedPause;

    /// <summary>See <see cref="TestCluster.WaitBetweenStepsAsync"/>. The next step has the whole timeout again.</summary>
    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        _setTimeout?.Invoke(Timeout.InfiniteTimeSpan);
        State? state = null;
        if (!await SpansPauseAsync(cancellationToken))
            (state, _failedPause) = await ReachAsync(_experiment.Pauses.ElementAtOrDefault(_pauses.Count), isEnd: false, cancellationToken);
        if (_failedPause is not null) throw new TimeoutException($"The cluster does not come to rest: {_failedPause.Problem}");
        var isCompared = _trial is null || await HasFiredAsync(cancellationToken);
        _pauses.Add(new(await _observer.SequenceAsync(cancellationToken), isCompared ? state : null));
        _setTimeout?.Invoke(Options.Timeout);
    }

    /// <summary>Waits until the run is in the expected state, or has been in another one for as long as the patience. A write that changes
    /// only a time does not prolong this.</summary>
    private async Task<(State?, Failure?)> ReachAsync(Expectation? expected, bool isEnd, CancellationToken cancellationToken)
    {
        State? state = null;
        var (sequence, unchanged, waited, isExpected) = (-1L, TimeSpan.Zero, TimeSpan.Zero, false);
        var (begun, lingers) = (Stopwatch.StartNew(), _trial is null && expected?.IsDoubted == true);
        while (unchanged < Options.Patience || (_experiment.IsConfirming && (lingers || !isExpected) && begun.Elapsed < Options.Horizon))
        {
            var rest = await SettleAsync(Options.QuietPeriod, Options.Timeout, cancellationToken);
            if (!rest.AtRest) return (null, NeverAtRest(rest));
            (unchanged, waited) = (unchanged + Options.QuietPeriod, waited + Options.QuietPeriod);
            var previous = state;
            if (state is null || rest.Sequence != sequence)
            {
                (sequence, state) = (rest.Sequence, await StateAsync(cancellationToken));
                isExpected = expected?.DifferencesOf(state) is [] && (!isEnd || await CheckAsync(cancellationToken) is null);
            }

            if (isExpected && !lingers && (!isEnd || await HasReactedAsync(waited, cancellationToken))) return (state, null);
            if (isEnd) _idle();
            if (previous is null || previous == state || state.ChangesSince(previous, expected?.Noise) is not [_, ..] changes) continue;
            if (waited > Options.Timeout + Options.Horizon)
                return (null, new(FindingKind.NeverAtRest, $"the state keeps changing:\n  {string.Join("\n  ", changes)}"));
            unchanged = TimeSpan.Zero;
        }

        return (state, isEnd ? await CheckAsync(cancellationToken) : null);
    }

    /// <summary>Waits for rest with a ready operator. If the fault holds something back, waits for its release and then for rest again.
    /// </summary>
    private async Task<Rest> SettleAsync(TimeSpan quiet, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (maxWrites, maxExits) = ((_experiment.UsualWrites * LoopFactor) + SpareWrites, _supervisor.Exits.Count + MaxExitsInOneWait);
        while (true)
        {
            var isHandled = _handling.IsCompleted;
            var rest = await ReadyAsync(maxExits, cancellationToken) is { } problem
                ? new(false, 0, problem)
                : await RestAsync(quiet, timeout, maxWrites, maxExits, cancellationToken);
            if (!isHandled && await HasFiredAsync(cancellationToken)) await _handling.WaitAsync(cancellationToken);
            else if (rest is not null && (!rest.AtRest || _supervisor.IsReady)) return rest;
        }
    }

    /// <returns>Null as soon as the operator is in a crash loop.</returns>
    private async Task<Rest?> RestAsync(TimeSpan quiet, TimeSpan timeout, int maxWrites, int maxExits, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var resting = _observer.RestAsync(quiet, timeout, Watcher, maxWrites, stop.Token);
        while (_supervisor.Exits.Count < maxExits)
            if (await Task.WhenAny(resting, Task.Delay(IdlePeriod, CancellationToken.None)) == resting) return await resting;
        await Task.WhenAll(stop.CancelAsync(), resting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return null;
    }

    private async Task<State> StateAsync(CancellationToken cancellationToken)
    {
        var objects = await _observer.ObjectsAsync(_experiment.RandomNames, _user, _scenarioStart, cancellationToken);
        var hasReplacements = _experiment.Pauses.Append(_experiment.Expected).Any(expected => expected?.State.HasReplacements == true);
        return new(objects)
        {
            Secrets = Options.Secrets,
            MayHaveSkipped = hasReplacements && IsOvertaken(await _observer.WritesAsync(_start, cancellationToken)),
        };
    }

    /// <summary>Whether the scenario has changed an object again while the fault kept the operator from handling the previous change. If
    /// that was a deletion, the operator can still tell by the UID.</summary>
    private bool IsOvertaken(List<Write> writes)
    {
        if (_trial is null or { Handling: Handling.Rewind } || HitIn(writes) is not { } hit) return false;
        var end = writes.Find(w => w.User == _user && w.Changed && w.Sequence > Math.Max(hit.Sequence, _handledAt))?.Sequence;
        var start = _pauses.FindLast(pause => pause.Sequence < hit.Sequence)?.Sequence ?? 0;
        var steps = writes.FindAll(write => write.IsStep(_user) && write.Sequence > start && !(write.Sequence > end));
        return steps.GroupBy(step => step.Target).Any(same => same.Zip(same.Skip(1))
            .Any(pair => pair.Second.Sequence > hit.Sequence && pair.First.Verb != "delete"));
    }
}
