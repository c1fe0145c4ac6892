using System.Globalization;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Deciding;

/// <summary>After the scenario, restarts the operator as if it had come up at an API server that lags.</summary>
internal sealed class Rewinding(RunState run, Trial trial) : Activity
{
    public override IStep? Next(IStep? last) => last switch
    {
        null => new Reaching(run, run.Experiment.Expected, isEnd: false),
        Reaching => new Holding(run, new FaultLimit(run)),
        Holding => new ReadWrites(0),
        WritesRead read when trial.Point.In(read.Writes.Where(write => write.Sequence > run.Start)) is { } point =>
            Restart(RevisionBefore(point, read.Writes), new FaultLimit(run)),
        _ => null,
    };

    /// <summary>The journal's revision of a removal can be too high, and the garbage collector's writes can lie below it. So the
    /// previous write of the same resource is the safest mark.</summary>
    public static long? RevisionBefore(JournalEntry point, List<JournalEntry> writes)
    {
        var earlier = writes.FindAll(write => write.Sequence < point.Sequence && write.Revision < point.Revision);
        return (earlier.FindLast(write => write.Resource == point.Resource) ?? earlier.LastOrDefault())?.Revision ?? point.Revision - 1;
    }

    /// <summary>The operator is cut off first, so that it cannot tidy up as it stops.</summary>
    private Sequence Restart(long? revision, FaultLimit limit) => new(
    [
        new InjectFault(Fault.Unavailable()), new StopOperator(), new ReleaseFault(),
        new InjectFault(Fault.RewindWatches(revision?.ToString(CultureInfo.InvariantCulture)).On(trial.Resource)),
        new StartOperator(), new ReadyingWhileRewound(run, limit), new Holding(run, limit), new ReleaseFault(),
    ]);
}

/// <summary>Waits until the restarted operator is ready. It may need the current state for that, so the fault's limit applies. The limit
/// begins when the operator has read the old state, because a slow start must not use it up.</summary>
internal sealed class ReadyingWhileRewound(RunState run, FaultLimit limit) : Activity
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private TimeSpan _deadline;

    public override IStep? Next(IStep? last)
    {
        if (last is null) _deadline = run.Seen.Now + run.Options.Timeout;
        if (run.Seen.HasFired) limit.Start();
        var keepsEnding = run.Seen.Exits.Count >= RunState.MaxExitsAtStart;
        var isTimeUp = limit.IsReached || run.Seen.Now > _deadline;
        if (run.Seen.IsReady || keepsEnding || isTimeUp) return null;

        // This reply also tells whether the fault has fired.
        return last is Until && !run.Seen.HasFired ? new ReadSequence() : run.After(PollInterval);
    }
}
