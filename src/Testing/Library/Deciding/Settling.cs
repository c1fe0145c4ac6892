using MiniKube.Testing.Comparing;

namespace MiniKube.Testing.Deciding;

/// <summary>Waits until the operator is ready, is in a crash loop, or has used up the timeout.</summary>
internal sealed class Readying(RunState run, int maxExits) : Activity
{
    /// <summary>Why the operator has not become ready, or null.</summary>
    public Failure? Failure { get; private set; }

    private bool KeepsEnding => run.Seen.Exits.Count >= maxExits;

    public override IStep? Next(IStep? last)
    {
        var deadline = run.Seen.Now + run.Options.Timeout;
        if (last is null) return new Until(() => KeepsEnding || run.Seen.IsReady || run.Seen.Now > deadline);
        Failure = KeepsEnding ? new CrashLoop(run.Seen.Exits[^1])
            : run.Seen.IsReady ? null
            : new OperatorNotReady(run.Seen.WhyNotReady ?? "it watches nothing");
        return null;
    }
}

/// <summary>Waits for rest with an operator that is ready and not computing. If the fault holds something back, waits for its release and
/// then for rest again.</summary>
internal sealed class Settling(RunState run, TimeSpan quiet, TimeSpan timeout) : Activity
{
    private int _maxExits;
    private bool _wasFaultOver;
    private TimeSpan? _loopingSince;

    /// <summary>The sequence number of the last write before the rest.</summary>
    public long Sequence { get; private set; }

    /// <summary>Null if the cluster has come to rest.</summary>
    public Failure? Failure { get; private set; }

    /// <summary>An operator in a crash loop would never let the cluster rest.</summary>
    public override bool Interrupts => run.Seen.Exits.Count >= _maxExits;

    private int MaxWrites => (run.Experiment.UsualWrites * RunState.LoopFactor) + RunState.SpareWrites;

    public override IStep? Next(IStep? last)
    {
        if (last is null) _maxExits = run.Seen.Exits.Count + RunState.MaxExitsInOneWait;
        return last switch
        {
            null or Until => Begin(),
            Readying { Failure: { } failure } => End(failure),
            Readying => new AwaitRest(quiet, timeout, run.Watches == true, MaxWrites) { SeeksLoop = true },
            Rested { Rest.AtRest: true, Loop: { } loop } when !run.AlwaysComputes =>
                IsLoopEndless() ? End(new EndlessWrites([loop])) : TryAgain(),
            Rested { Rest.AtRest: true } rested when run.IsAtWork(rested) || !run.Seen.IsReady => TryAgain(),
            Rested { Rest.AtRest: true } rested => End(null, rested.Rest.Sequence),
            Rested { Rest.Writes: { } writes } => End(new EndlessWrites(writes)),
            Rested rested => End(new NoRest(rested.Rest.Message ?? "")),
            _ => TryAgain(),
        };
    }

    private Readying Begin()
    {
        _wasFaultOver = run.IsFaultOver;
        return new(run, _maxExits);
    }

    /// <summary>Whether the loop that the last wait has seen has lasted for the timeout.</summary>
    private bool IsLoopEndless()
    {
        // The loop explains why the operator uses a processor.
        run.ForgetComputing();
        _loopingSince ??= run.Seen.Now;
        return run.Seen.Now - _loopingSince >= run.Options.Timeout;
    }

    private IStep TryAgain() => (IStep?)AwaitFault() ?? Begin();

    private Until? End(Failure? failure, long sequence = 0)
    {
        var waiting = AwaitFault();
        if (waiting is null)
            (Failure, Sequence) = (failure, sequence);
        return waiting;
    }

    /// <summary>A wait that the fault has disturbed shows nothing, so another one follows when the fault is over.</summary>
    private Until? AwaitFault() => !_wasFaultOver && run.Seen.HasFired ? new Until(() => run.IsFaultOver) : null;
}
