using MiniKube.ControlPlane.ApiServer.Objects.Protections;

namespace MiniKube.ApiServer.Tests.Protections.Inline;

public sealed class LongWorkTests
{
    [Fact]
    public void The_pool_has_a_thread_for_each_that_waits()
    {
        using var turns = new SemaphoreSlim(1);
        var work = new LongWork(turns);
        List<Thread> waiting = [.. Enumerable.Range(0, 300).Select(_ => new Thread(() => work.InTurn("a", () => true)))];

        bool hasGrown = work.InTurn("a", () =>
        {
            waiting.ForEach(thread => thread.Start());
            return SpinWait.SpinUntil(() => MinThreads() > waiting.Count, TimeSpan.FromMinutes(1));
        });

        waiting.ForEach(thread => thread.Join());
        Assert.True(hasGrown);

        static int MinThreads()
        {
            ThreadPool.GetMinThreads(out int workers, out _);
            return workers;
        }
    }

    [Theory]
    [InlineData("a")]
    [InlineData(null)]
    public void Cancelled_work_leaves_the_queue(string? owner)
    {
        using var turns = new SemaphoreSlim(1);
        using var client = new CancellationTokenSource();
        var work = new LongWork(turns);
        Exception? failure = null;
        var second = new Thread(() => failure = Record.Exception(() => work.InTurn(owner, () => true, client.Token)));

        Assert.True(work.InTurn("a", () =>
        {
            second.Start();
            SpinWait.SpinUntil(() => (second.ThreadState & (ThreadState.WaitSleepJoin | ThreadState.Stopped)) != 0);
            client.Cancel();
            return second.Join(TimeSpan.FromMinutes(1));
        }));

        Assert.IsType<OperationCanceledException>(failure);
        Assert.Equal(1, turns.CurrentCount);
        Assert.True(work.InTurn("a", () => true));
    }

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
