using MiniKube.Testing.Comparing;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Deciding;

/// <summary>Starts a program for the first time, and ends when it is ready and has done what it does at its start.</summary>
internal sealed class Starting(RunState run) : Activity
{
    private bool _hasSettled;

    public Failure? Failure { get; private set; }

    /// <summary>Whether this is the first run, and the operator has not become ready.</summary>
    public bool HasGivenUp { get; private set; }

    public override IStep? Next(IStep? last)
    {
        switch (last)
        {
            case null:
                return new StartOperator();
            case Done when _hasSettled:
                return null;
            case Done when run.Experiment.Watches is null:
                return new LearningStart(run);
            case Done when run.Trial is not { Point.IsOfStart: true } && run.UpgradeStart is null:
                return new AwaitingUsualWrites(run);
            case LearningStart { IsReady: false }:
                HasGivenUp = true;
                return null;
            case Settling settling:
                (_hasSettled, Failure) = (true, settling.Failure);
                return Failure is null ? new ForgetExits() : null;
            default:
                return new Settling(run, run.Options.QuietPeriod, run.Options.Timeout);
        }
    }
}

/// <summary>The first run gives the operator time to win its election and open all its watches. Later runs wait for those watches.
/// </summary>
internal sealed class LearningStart(RunState run) : Activity
{
    private bool _hasRested;

    public bool IsReady { get; private set; }

    public override IStep? Next(IStep? last)
    {
        switch (last)
        {
            case null:
                return new Readying(run, RunState.MaxExitsAtStart);
            case Readying readying:
                IsReady = readying.Failure is null;
                return IsReady ? new ReadWatches() : null;
            case WatchesRead read when !_hasRested:
                run.Watches = read.Reads.Exists(reads => reads.OpenWatches > 0);
                return Rest();
            case Rested rested:
                _hasRested = !run.IsAtWork(rested);
                return _hasRested ? new ReadWatches() : Rest();
            case WatchesRead read:
                run.Watched.Add([.. read.Reads.Where(reads => reads.OpenWatches > 0).Select(reads => reads.Resource)]);
                return run.UpgradeStart is null ? new SaveKeys() : null;
            default:
                return null;
        }
    }

    private AwaitRest Rest() => new(run.ReactionTime, run.Options.Patience, run.Watches == true, RunState.SpareWrites);
}

/// <summary>An operator can be ready while it still makes a certificate. Gives it the patience for its usual first writes.</summary>
internal sealed class AwaitingUsualWrites(RunState run) : Activity
{
    private readonly HashSet<string> _usual =
        [.. run.Experiment.WrittenAtStart.Except(run.Experiment.Keys.Select(key => $"secrets {key.Namespace}/{key.Name}"))];

    private TimeSpan _deadline;

    public override IStep? Next(IStep? last)
    {
        if (last is Readying) _deadline = run.Seen.Now + run.Options.Patience;
        return last switch
        {
            null when _usual.Count > 0 => new Readying(run, RunState.MaxExitsAtStart),
            Readying { Failure: null } or Until when run.Seen.Now < _deadline => new ReadWrites(run.Start),
            WritesRead read when !_usual.IsSubsetOf(Written(read.Writes)) => run.After(run.Options.QuietPeriod),
            _ => null,
        };
    }

    private IEnumerable<string> Written(List<JournalEntry> writes) =>
        writes.Where(write => write.User == run.Seen.User && write.Changed).Select(write => write.Target);
}
