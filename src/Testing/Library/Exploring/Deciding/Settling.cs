namespace MiniKube.Testing.Exploring.Deciding;

/// <summary>Waits until the operator is ready, is in a crash loop, or has used up the timeout.</summary>
internal sealed class Readying(RunState run, int maxExits) : Activity
{
    /// <summary>Why the operator has not become ready, or null.</summary>
    public string? Problem { get; private set; }

    private bool KeepsEnding => run.Seen.Exits.Count >= maxExits;

    public override IStep? Next(IStep? last)
    {
        var deadline = run.Seen.Now + run.Options.Timeout;
        if (last is null) return new Until(() => KeepsEnding || run.Seen.IsReady || run.Seen.Now > deadline);
        Problem = KeepsEnding ? $"the operator keeps ending:\n  {run.Seen.Exits[^1]}"
            : run.Seen.IsReady ? null
            : $"the operator is not ready: {run.Seen.WhyNotReady ?? "it watches nothing"}";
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

    public Rest Rest { get; private set; } = new(false, 0, null);

    public Failure? Failure => Rest.AtRest ? null : new(FindingKind.NeverAtRest, Rest.Message ?? "");

    /// <summary>An operator in a crash loop would never let the cluster rest.</summary>
    public override bool Interrupts => run.Seen.Exits.Count >= _maxExits;

    private int MaxWrites => (run.Experiment.UsualWrites * RunState.LoopFactor) + RunState.SpareWrites;

    public override IStep? Next(IStep? last)
    {
        if (last is null) _maxExits = run.Seen.Exits.Count + RunState.MaxExitsInOneWait;
        return last switch
        {
            null or Until => Begin(),
            Readying { Problem: { } problem } => Judge(new(false, 0, problem)),
            Readying => new AwaitRest(quiet, timeout, run.Watches == true, MaxWrites) { SeeksLoop = true },
            Rested { Rest.AtRest: true, Loop: { } loop } when !run.AlwaysComputes => Judge(RestDespite(loop)),
            Rested { Rest.AtRest: true } rested when run.IsAtWork(rested) || !run.Seen.IsReady => Judge(null),
            Rested rested => Judge(rested.Rest),
            _ => Judge(null),
        };
    }

    private Readying Begin()
    {
        _wasFaultOver = run.IsFaultOver;
        return new(run, _maxExits);
    }

    /// <returns>Null until the loop has lasted for the timeout.</returns>
    private Rest? RestDespite(string loop)
    {
        // The loop explains why the operator uses a processor.
        run.ForgetComputing();
        _loopingSince ??= run.Seen.Now;
        return run.Seen.Now - _loopingSince < run.Options.Timeout ? null : new(false, 0, $"these writes go on:\n  {loop}");
    }

    /// <param name="rest">Null if the wait has shown nothing.</param>
    private IStep? Judge(Rest? rest)
    {
        if (!_wasFaultOver && run.Seen.HasFired) return new Until(() => run.IsFaultOver);
        if (rest is null) return Begin();
        Rest = rest;
        return null;
    }
}
