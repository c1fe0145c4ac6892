using MiniKube.ControlPlane.ApiServer.FlowControl;

namespace MiniKube.ApiServer.Tests.FlowControl;

public sealed class LongWorkTests
{
    [Fact]
    public void A_namespace_cannot_take_all_turns()
    {
        using var turns = new SemaphoreSlim(2);
        var work = new LongWork(turns);
        bool hasRun = false;
        var second = new Thread(() => work.InTurn("a", () => hasRun = true));

        Assert.False(work.InTurn("a", () =>
        {
            second.Start();
            SpinWait.SpinUntil(() => (second.ThreadState & (ThreadState.WaitSleepJoin | ThreadState.Stopped)) != 0);
            return hasRun;
        }));

        second.Join();
        Assert.True(hasRun);
    }
}
