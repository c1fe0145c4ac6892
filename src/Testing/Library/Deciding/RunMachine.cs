using MiniKube.Testing.Comparing;
using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Deciding;

/// <summary>The decisions of one run. It does no I/O and reads no clock: each input comes with the <see cref="Situation"/>, and returns
/// the effects to perform. Not thread-safe.</summary>
/// <remarks>The run itself, its fault, and each wait of the scenario have a <see cref="Lane"/>, and go on side by side.</remarks>
internal sealed class RunMachine
{
    private readonly RunState _run;
    private readonly List<Lane> _lanes;

    public RunMachine(RunState run)
    {
        _run = run;
        _lanes = [new(new Running(run)), new(new NoticingIdle(run))];
        if (!run.IsFaultOver) _lanes.Add(new(new HandlingFault(run, run.Trial!)));
    }

    /// <summary>Completes the sentence "The run waits for …".</summary>
    public string Awaits => Awaited.By(_run, [.. _lanes.SelectMany(lane => lane.Open)]);

    /// <summary>Time has passed, or the operator or the fault has changed. The first tick begins the run.</summary>
    public List<Effect> Tick(Situation situation)
    {
        _run.Seen = situation;
        List<Effect> effects = [];

        // One lane may end what another waits for.
        while (_lanes.Sum(lane => lane.Advance(effects) ? 1 : 0) > 0) _lanes.RemoveAll(lane => lane.HasEnded);
        return effects;
    }

    /// <summary>A late reply to a cancelled effect counts as a tick.</summary>
    public List<Effect> Receive(Situation situation, Effect effect, Reply reply)
    {
        _lanes.Find(lane => ReferenceEquals(lane.Outstanding, effect))?.Receive(reply);
        return Tick(situation);
    }

    public List<Effect> Receive(Situation situation, ScenarioCall call)
    {
        _lanes.Add(new(new Answering(_run, call)));
        return Tick(situation);
    }
}

/// <summary>The whole run: the operator starts, the scenario runs, and the cluster reaches its final state.</summary>
internal sealed class Running(RunState run) : Activity
{
    private Finish? _wrongEnd;

    public override IStep? Next(IStep? last) => last switch
    {
        null => new Starting(run),
        Starting { HasGivenUp: true } => new GiveUp(),
        Starting { Failure: { } failure } => new Finish(null, failure),
        Starting => new ReadSequence(),
        SequenceRead read => Play(read.Sequence),
        Calling { Problem: { } problem } => new Finish(null, run.FailedPause ?? new FailedScenario(problem)),
        Calling when run.Trial is { Handling: Handling.Rewind } trial => new Rewinding(run, trial),
        Calling or Rewinding => new Reaching(run, run.Experiment.Expected, isEnd: true),
        Reaching { IsRight: false } end when run.MayResync => Resync(end),
        Reaching end => new Finish(end.State, end.Failure),
        Resyncing => _wrongEnd,
        _ => null,
    };

    private Resyncing Resync(Reaching end)
    {
        _wrongEnd = new Finish(end.State, end.Failure);
        return new(run, run.Experiment.Expected, isEnd: true);
    }

    private Calling Play(long sequence)
    {
        run.ScenarioStart = sequence;
        return new(run, new RunScenario());
    }
}

/// <summary>Notices when a run has been at rest for a while.</summary>
internal sealed class NoticingIdle(RunState run) : Activity
{
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(3);

    public override bool Interrupts => run.IsIdle;

    public override IStep? Next(IStep? last)
    {
        run.IsIdle |= last is Rested { Rest.AtRest: true } rested && (!rested.IsComputing || run.AlwaysComputes);
        return run.IsIdle ? null
            : last is null ? new Until(() => run.Seen.Elapsed >= IdlePeriod && run.Seen.IsReady)
            : new AwaitRest(IdlePeriod, run.Options.Timeout);
    }
}
