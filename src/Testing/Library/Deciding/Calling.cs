using MiniKube.Testing.Comparing;

namespace MiniKube.Testing.Deciding;

/// <summary>Runs the scenario or the check, for at most the timeout.</summary>
internal sealed class Calling(RunState run, Effect code) : Activity
{
    private TimeSpan _deadline;

    /// <summary>How the code has failed, or null.</summary>
    public string? Problem { get; private set; }

    public bool IsCheck => code is RunCheck;

    public override bool Interrupts => run.Seen.Now > (code is RunScenario ? run.ScenarioDeadline : _deadline);

    public static string TimeoutText(ExploreOptions options) =>
        $"It does not end within the {options.Wording.Option(nameof(options.Timeout))} of {options.Timeout}.";

    public override IStep? Next(IStep? last)
    {
        if (last is not null)
        {
            Problem = last is Ended ended ? ended.Problem : TimeoutText(run.Options);
            if (code is RunScenario) run.ScenarioDeadline = null;
            return null;
        }

        _deadline = run.Seen.Now + run.Options.Timeout;
        if (code is RunScenario) run.ScenarioDeadline = _deadline;
        return code;
    }
}

/// <summary>Does what the scenario waits for, and lets it go on. After a pause or an upgrade, it has the whole timeout again.</summary>
internal sealed class Answering(RunState run, ScenarioCall call) : Activity
{
    public override IStep? Next(IStep? last)
    {
        if (call is not RestCall && last is not Done) run.ScenarioDeadline = last is null ? null : run.Seen.Now + run.Options.Timeout;
        return (last, call) switch
        {
            (null, RestCall rest) => new Settling(run,
                run.Experiment.IsConfirming && rest.Quiet < run.Options.Patience ? run.Options.Patience : rest.Quiet, rest.Timeout),
            (null, UpgradeCall) => new Upgrading(run),
            (null, PauseCall) => new Pausing(run),
            (Settling settling, _) => new Resume(call, settling.Failure?.Problem),
            (Pausing or Upgrading, _) => new Resume(call, run.FailedPause?.Problem),
            _ => null,
        };
    }
}

/// <summary>The wait between two steps. It records the state, unless a fault lasts through it into the next step.</summary>
internal sealed class Pausing(RunState run) : Activity
{
    private State? _state;
    private bool _awaitsFault, _resyncs;

    public override bool Interrupts => _awaitsFault && run.AwaitsNextStep;

    public override IStep? Next(IStep? last)
    {
        _awaitsFault = last is null && run.Trial?.Spans == run.Pauses.Count && !run.IsFaultOver;
        switch (last)
        {
            case null when _awaitsFault:
                // If this wait ends, the fault has not fired.
                return new AwaitRest(run.Options.Patience + run.Experiment.HoldPeriod, run.Options.Patience);
            case Rested or Interrupted when run.AwaitsNextStep:
                return new ReadSequence();
            case Reaching reached:
                (_state, run.FailedPause) = (reached.State, reached.Failure);
                _resyncs = !reached.IsRight && run.MayResync && run.Trial!.WrongAt == run.Pauses.Count;
                return reached.Failure is null ? new ReadSequence() : null;
            case SequenceRead read:
                run.LastPause = new(read.Sequence, _state);
                run.Pauses.Add(run.Trial is null || run.Seen.HasFired ? run.LastPause : new(read.Sequence, null));
                return _resyncs ? new Resyncing(run, run.Experiment.Pauses[run.Pauses.Count - 1], isEnd: false) : null;
            case Resyncing:
                // The later steps would no longer show what the fault does.
                return new Finish(null, null);
            default:
                return new Reaching(run, run.Experiment.Pauses.ElementAtOrDefault(run.Pauses.Count), isEnd: false);
        }
    }
}

/// <summary>Stops the operator, and starts another program in its place.</summary>
internal sealed class Upgrading(RunState run) : Activity
{
    public override IStep? Next(IStep? last)
    {
        switch (last)
        {
            case null:
                return new Sequence([new StopOperator(), new ReplaceOperator(), new InjectTrial()]);
            case Sequence:
                return new ReadSequence();
            case SequenceRead read:
                run.UpgradeStart = read.Sequence;
                return new Starting(run);
            case Starting { HasGivenUp: true }:
                return new GiveUp();
            default:
                run.FailedPause = (last as Starting)?.Failure;
                return null;
        }
    }
}
