using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Deciding;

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
        if (trial.Handling != Handling.Restart) yield return new Holding(run, new FaultLimit(run));
        var nextStep = new FaultLimit(run);
        if (trial.Spans is { } pause) yield return new Sequence([new AwaitingNextStep(run, nextStep, pause), new Holding(run, nextStep)]);
        yield return trial.Handling == Handling.ReleaseAndRelist ? new Relisting(run, trial.Resource) : new ReleaseFault();

        // If the operator does not become ready, the next wait for rest reports that.
        if (restarts) yield return new Sequence([new StartOperator(), new Readying(run, RunState.MaxExitsAtStart)]);
    }
}

/// <summary>How long a fault may last in one step. It is working time, except while the scenario runs its own code. The scenario's own
/// waits do not slow down on a busy machine, and the fault must not make them time out.</summary>
internal sealed class FaultLimit(RunState run)
{
    private const double ShareOfWaitTimeout = 0.25;

    private TimeSpan? _end, _realEnd;

    public bool IsReached => run.Seen.Now >= _end || (run.ScenarioDeadline is not null && run.Seen.Elapsed >= _realEnd);

    /// <summary>Only the first call counts.</summary>
    public void Start()
    {
        var limit = run.WaitTimeout * ShareOfWaitTimeout;
        if (_end is null && limit > TimeSpan.Zero) (_end, _realEnd) = (run.Seen.Now + limit, run.Seen.Elapsed + limit);
    }
}

/// <summary>A wait while a fault lasts.</summary>
internal abstract class WhileFaultLasts(RunState run, FaultLimit limit) : Activity
{
    public override bool Interrupts => limit.IsReached;

    protected RunState Run => run;

    public sealed override IStep? Next(IStep? last)
    {
        limit.Start();
        return Interrupts ? null : Wait(last);
    }

    protected abstract IStep? Wait(IStep? last);
}

/// <summary>Ends when everything has happened that can happen while the fault lasts. With a stale cache even a correct operator may write
/// in a loop, so it also ends after a while without rest.</summary>
internal sealed class Holding(RunState run, FaultLimit limit) : WhileFaultLasts(run, limit)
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
internal sealed class AwaitingNextStep(RunState run, FaultLimit limit, int pause) : WhileFaultLasts(run, limit)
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
