using System.Globalization;

namespace MiniKube.Testing.Exploring.Deciding;

/// <summary>What a run does when its fault has fired. The scenario goes on meanwhile, and may be waiting for what the fault holds back.
/// </summary>
internal sealed class HandlingFault(RunState run, Trial trial) : Activity
{
    private static readonly TimeSpan MaxAdmissionWait = TimeSpan.FromSeconds(0.5);

    public override IStep? Next(IStep? last)
    {
        if (last is not SequenceRead read) return last is null ? new Sequence(Steps()) : new ReadSequence();
        (run.IsFaultOver, run.FaultEnd) = (true, read.Sequence);
        return null;
    }

    private IEnumerable<IStep> Steps()
    {
        var restarts = trial.Handling is Handling.Restart or Handling.RestartAtRest;
        yield return new Until(() => run.Seen.HasFired);

        // The operator is cut off already. If its webhook can still admit the step, the step takes place without the operator.
        if (trial.Handling == Handling.RestartAtRest)
            yield return new AwaitRest(TimeSpan.FromMilliseconds(1), MaxAdmissionWait, MaxWrites: 1);
        if (restarts) yield return new StopOperator();
        if (trial.Handling != Handling.Restart) yield return new Holding(run);
        if (trial.Spans is { } pause) yield return new Sequence([new AwaitingNextStep(run, pause), new Holding(run)]);
        yield return trial.Handling == Handling.ReleaseAndRelist ? new Relisting(run, trial.Resource) : new ReleaseFault();

        // If the operator does not become ready, the next wait for rest reports that.
        if (restarts) yield return new Sequence([new StartOperator(), new Readying(run, RunState.MaxExitsAtStart)]);
    }
}

/// <summary>A wait while a fault lasts. Its limit is working time, except while the scenario runs its own code. The scenario's own waits
/// do not slow down on a busy machine, and the fault must not make them time out.</summary>
internal abstract class WhileFaultLasts(RunState run) : Activity
{
    private const double ShareOfWaitTimeout = 0.25;

    private TimeSpan? _end, _realEnd;

    public override bool Interrupts => run.Seen.Now >= _end || (run.ScenarioDeadline is not null && run.Seen.Elapsed >= _realEnd);

    protected RunState Run => run;

    public sealed override IStep? Next(IStep? last)
    {
        var limit = run.WaitTimeout * ShareOfWaitTimeout;
        if (last is null && limit > TimeSpan.Zero) (_end, _realEnd) = (run.Seen.Now + limit, run.Seen.Elapsed + limit);
        return Interrupts ? null : Wait(last);
    }

    protected abstract IStep? Wait(IStep? last);
}

/// <summary>Ends when everything has happened that can happen while the fault lasts. With a stale cache even a correct operator may write
/// in a loop, so it also ends after a while without rest.</summary>
internal sealed class Holding(RunState run) : WhileFaultLasts(run)
{
    /// <summary>A fault is released after this many hold periods, or after the usual writes of a whole run and these.</summary>
    private const int MaxHoldPeriods = 8, SpareWrites = 20;

    protected override IStep? Wait(IStep? last) => last is null || (last is Rested { Rest.AtRest: true } rested && Run.IsAtWork(rested))
        ? new AwaitRest(Run.Experiment.HoldPeriod, Run.Experiment.HoldPeriod * MaxHoldPeriods,
            MaxWrites: Run.Experiment.UsualWrites + SpareWrites)
        : null;
}

/// <summary>Lets the scenario leave a pause, and waits until it has taken its next step. A step that needs the operator's webhook cannot
/// be taken, so this ends after the patience.</summary>
internal sealed class AwaitingNextStep(RunState run, int pause) : WhileFaultLasts(run)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private TimeSpan _deadline;

    protected override IStep? Wait(IStep? last)
    {
        if (last is null) _deadline = Run.Seen.Now + Run.Options.Patience;
        Run.AwaitsNextStep = true;
        Run.HasSpannedStep = last is WritesRead read && read.Writes.Exists(write => write.IsStep(Run.Seen.User));
        if (Run.HasSpannedStep || Run.Seen.Now >= _deadline) return null;
        return last is Until && Run.Pauses.Count > pause ? new ReadWrites(Run.Pauses[pause].Sequence) : Run.After(PollInterval);
    }
}

/// <summary>Releases the fault, and waits for at most the patience until the operator has opened another watch.</summary>
internal sealed class Relisting(RunState run, string? resource) : Activity
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private long? _watches;
    private TimeSpan _deadline;

    public override IStep? Next(IStep? last)
    {
        if (last is not WatchesRead read)
            return last is null || (run.Watches != false && run.Seen.Now < _deadline) ? new ReadWatches() : null;
        var watches = read.Reads.Where(reads => reads.Resource == resource).Sum(reads => reads.Watches);
        if (_watches is not null) return watches == _watches ? run.After(PollInterval) : null;
        (_watches, _deadline) = (watches, run.Seen.Now + run.Options.Patience);
        return new ReleaseFault();
    }
}

/// <summary>After the scenario, restarts the operator as if it had come up at an API server that lags.</summary>
internal sealed class Rewinding(RunState run, Trial trial) : Activity
{
    public override IStep? Next(IStep? last) => last switch
    {
        null => new Reaching(run, run.Experiment.Expected, isEnd: false),
        Reaching => new Holding(run),
        Holding => new ReadWrites(0),
        WritesRead read when trial.Point.In(read.Writes.Where(write => write.Sequence > run.Start)) is { } point =>
            Restart(RevisionBefore(point, read.Writes)),
        _ => null,
    };

    /// <summary>The journal's revision of a removal can be too high, and the garbage collector's writes can lie below it. So the
    /// previous write of the same resource is the safest mark.</summary>
    public static long? RevisionBefore(Write point, List<Write> writes)
    {
        var earlier = writes.FindAll(write => write.Sequence < point.Sequence && write.Revision < point.Revision);
        return (earlier.FindLast(write => write.Resource == point.Resource) ?? earlier.LastOrDefault())?.Revision ?? point.Revision - 1;
    }

    /// <summary>The operator is cut off first, so that it cannot tidy up as it stops.</summary>
    private Sequence Restart(long? revision) => new(
    [
        new InjectFault(Fault.Unavailable()), new StopOperator(), new ReleaseFault(),
        new InjectFault(Fault.RewindWatches(revision?.ToString(CultureInfo.InvariantCulture)).On(trial.Resource)),
        new StartOperator(), new Readying(run, RunState.MaxExitsAtStart), new Holding(run), new ReleaseFault(),
    ]);
}
