namespace MiniKube.Testing.Deciding;

/// <summary>Something that an activity does, or the result of it.</summary>
internal interface IStep;

/// <summary>A step that ends when its condition holds. It is its own result.</summary>
internal sealed record Until(Func<bool> Holds) : IStep;

/// <summary>A part of a run, as a small state machine. Its steps are effects, conditions and other activities.</summary>
internal abstract class Activity : IStep
{
    /// <summary>If this is true while the activity waits for an effect, the effect is cancelled, and its result is
    /// <see cref="Interrupted"/>.</summary>
    public virtual bool Interrupts => false;

    /// <param name="last">Null at the beginning. Otherwise the reply to the last effect, or the condition or activity that has ended.
    /// </param>
    /// <returns>The next step, or null at the end.</returns>
    public abstract IStep? Next(IStep? last);
}

/// <summary>Takes steps in a fixed order, whatever their results.</summary>
internal sealed class Sequence(IEnumerable<IStep> steps) : Activity
{
    private readonly Queue<IStep> _steps = new(steps);

    public override IStep? Next(IStep? last) => _steps.TryDequeue(out var step) ? step : null;
}

/// <summary>Runs an activity and those that it starts, with at most one effect outstanding.</summary>
internal sealed class Lane(Activity first)
{
    private readonly Stack<Activity> _activities = new([first]);
    private IStep? _awaited, _last;

    public bool HasEnded => _activities.Count == 0;

    /// <summary>The activities that have begun and not ended, the innermost first.</summary>
    public IEnumerable<Activity> Open => _activities;

    public Effect? Outstanding => _awaited as Effect;

    public void Receive(Reply reply) => (_awaited, _last) = (null, reply);

    /// <summary>Goes on until it must wait.</summary>
    /// <returns>Whether it has moved.</returns>
    public bool Advance(List<Effect> effects)
    {
        var hasMoved = false;
        for (; !HasEnded && EndWait(effects); hasMoved = true)
        {
            var step = _activities.Peek().Next(_last);
            _last = step is null ? _activities.Pop() : null;
            if (step is Activity inner) _activities.Push(inner);
            else _awaited = step;
            if (step is Effect effect) effects.Add(effect);
        }

        return hasMoved;
    }

    private bool EndWait(List<Effect> effects)
    {
        if (_awaited is Until condition && condition.Holds()) (_awaited, _last) = (null, condition);
        if (_awaited is Effect effect && _activities.Peek().Interrupts)
        {
            effects.Add(new Cancel(effect));
            Receive(new Interrupted());
        }

        return _awaited is null;
    }
}
