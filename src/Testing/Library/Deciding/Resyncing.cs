using MiniKube.Testing.Comparing;

namespace MiniKube.Testing.Deciding;

/// <summary>Restarts the operator of a run that has gone wrong, and notes whether it repairs the damage when it sees all objects anew.
/// </summary>
internal sealed class Resyncing(RunState run, Expectation? expected, bool isEnd) : Activity
{
    public override IStep? Next(IStep? last)
    {
        switch (last)
        {
            case SequenceRead read:
                run.ResyncStart = read.Sequence;
                return new Sequence([new StopOperator(), new StartOperator()]);
            case Sequence:
                return new Reaching(run, expected, isEnd);
            case Reaching reached:
                run.Heals = reached.IsRight;
                return null;
            default:
                return new ReadSequence();
        }
    }
}
