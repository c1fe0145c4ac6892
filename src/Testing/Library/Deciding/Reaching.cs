using MiniKube.Testing.Comparing;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Deciding;

/// <summary>Waits until the run is in the expected state, or has been in another one for as long as the patience. A write that changes
/// only a time does not prolong this.</summary>
/// <param name="expected">Null in the first run.</param>
/// <param name="isEnd">At the end of a run, the check must pass too, and the operator must have had time to react to the fault.</param>
internal sealed class Reaching(RunState run, Expectation? expected, bool isEnd) : Activity
{
    /// <summary>A run without faults stays for the whole horizon, to show what the operator's timers do.</summary>
    private readonly bool _lingers = run.Trial is null && expected?.IsDoubted == true;
    private State? _previous;
    private long _sequence = -1;
    private TimeSpan _begun, _atRest, _unchanged;
    private bool _isExpected, _isOutOfPatience;

    /// <summary>Null if the cluster has not come to rest.</summary>
    public State? State { get; private set; }

    public Failure? Failure { get; private set; }

    public bool IsRight => _isExpected && Failure is null;

    /// <summary>The first object that is not as expected, or null.</summary>
    public ObjectName? WrongObject { get; private set; }

    private ExploreOptions Options => run.Options;

    public override IStep? Next(IStep? last)
    {
        if (last is null) _begun = run.Seen.Elapsed;
        return last switch
        {
            null => Settle(),
            Settling { Failure: { } failure } => End(null, failure),
            Settling settling => Count(settling.Sequence),
            ReadingState reading => Compare(reading.State),
            Calling check when _isOutOfPatience => End(State, check.Problem is { } why ? new FailedCheck(why) : null),
            Calling check => Judge(isExpected: check.Problem is null),
            WritesRead read => HasRetried(read.Writes) ? null : GoOn(),
            _ => null,
        };
    }

    private Settling Settle() => new(run, Options.QuietPeriod, Options.Timeout);

    private IStep? Count(long sequence)
    {
        (_previous, _atRest, _unchanged) = (State, _atRest + Options.QuietPeriod, _unchanged + Options.QuietPeriod);
        if (State is not null && sequence == _sequence) return Judge(_isExpected);
        _sequence = sequence;
        return new ReadingState(run);
    }

    private IStep? Compare(State state)
    {
        State = state;
        var differences = expected?.DifferencesOf(state);
        WrongObject = differences?.FirstOrDefault()?.Subject;
        var isExpected = differences is [];
        return isExpected && Check() is { } check ? check : Judge(isExpected);
    }

    /// <summary>The state can be as expected before the operator has had its chance to do harm. After a lost response, for example, it
    /// may make a duplicate when it tries again.</summary>
    private IStep? Judge(bool isExpected)
    {
        _isExpected = isExpected;
        if (!isExpected || _lingers) return GoOn();
        if (!isEnd || run.Trial is null) return null;
        if (_atRest < run.Experiment.HoldPeriod) return GoOn();
        return run.Trial.Handling switch
        {
            Handling.None => new ReadWrites(run.Start),
            Handling.Restart or Handling.RestartAtRest or Handling.Rewind when _atRest < run.ReactionTime => GoOn(),
            _ => null,
        };
    }

    /// <summary>A later point of the same kind looks like a retry, so this is as patient as for a restart.</summary>
    private bool HasRetried(List<JournalEntry> writes)
    {
        var attempts = writes.FindAll(run.Trial!.Point.ByNumber().IsAttempt);
        var hit = run.Trial.Point.In(attempts);
        return attempts.Exists(run.Trial.HasRefused) || (hit is not null && hit != attempts[^1] && _atRest >= run.ReactionTime);
    }

    private IStep? GoOn()
    {
        run.IsIdle |= isEnd;
        if (_previous is not null && _previous != State && State!.ChangesSince(_previous, expected?.Noise) is [_, ..] changes)
        {
            if (_atRest > Options.Timeout + Options.Horizon)
                return End(null, new NoRest($"the state keeps changing:\n  {string.Join("\n  ", changes)}"));
            _unchanged = TimeSpan.Zero;
        }

        var awaitsTimers = run is { Experiment.IsConfirming: true, ResyncStart: null } && (_lingers || !_isExpected)
            && run.Seen.Elapsed - _begun < Options.Horizon;
        _isOutOfPatience = _unchanged >= Options.Patience && !awaitsTimers;
        return _isOutOfPatience ? Check() : Settle();
    }

    private Calling? Check() => isEnd && Options.Check is not null ? new(run, new RunCheck()) : null;

    private IStep? End(State? state, Failure? failure)
    {
        (State, Failure) = (state, failure);
        return null;
    }
}

/// <summary>Reads the objects, and notes what the fault may rightly have changed about them.</summary>
internal sealed class ReadingState(RunState run) : Activity
{
    private List<ObjectState> _objects = [];
    private bool _mayHaveSkipped;

    public State State => new(_objects)
    {
        Secrets = run.Secrets,
        MayHaveSkipped = _mayHaveSkipped,
        HasMissedEdit = run.Trial is { MissesEdit: true, Spans: var pause } && run.Pauses.Count > pause,
    };

    public override IStep? Next(IStep? last)
    {
        if (last is null) return new ReadObjects(run.ScenarioStart);
        if (last is WritesRead written) _mayHaveSkipped = IsOvertaken(run.Trial!, written.Writes);
        if (last is not ObjectsRead read) return null;
        _objects = read.Objects;
        var hasReplacements = run.Experiment.Pauses.Append(run.Experiment.Expected).Any(good => good?.State.HasReplacements == true);
        return hasReplacements && run.Trial is { Handling: not Handling.Rewind } ? new ReadWrites(run.Start) : null;
    }

    /// <summary>Whether the scenario has changed an object again while the fault kept the operator from handling the previous change. If
    /// that was a deletion, the operator can still tell by the UID.</summary>
    private bool IsOvertaken(Trial trial, List<JournalEntry> writes)
    {
        if (trial.HitIn(writes) is not { } hit) return false;
        var user = run.Seen.User;
        var end = writes.Find(w => w.User == user && w.Changed && w.Sequence > Math.Max(hit.Sequence, run.FaultEnd))?.Sequence;
        var start = run.Pauses.FindLast(pause => pause.Sequence < hit.Sequence)?.Sequence ?? 0;
        var steps = writes.FindAll(write => write.IsStep(user) && write.Sequence > start && !(write.Sequence > end));
        return steps.GroupBy(step => step.Target).Any(same => same.Zip(same.Skip(1))
            .Any(pair => pair.Second.Sequence > hit.Sequence && pair.First.Verb != "delete"));
    }
}
