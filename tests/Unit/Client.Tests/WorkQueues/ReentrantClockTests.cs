using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.Client.Tests.WorkQueues;

/// <summary>A clock for tests runs the timers that are due whenever it is read, so a key can be added in the middle of a call.</summary>
public sealed class ReentrantClockTests
{
    [Fact]
    public async Task A_key_that_is_added_while_its_work_ends_waits_once()
    {
        var clock = new CallingClock();
        var queue = new WorkQueue<string>(clock) { Name = "reentrant" };
        queue.Add("a");
        var key = await queue.GetAsync(CancellationToken.None);
        clock.AtNextRead = () => queue.Add(key);

        queue.Done(key);

        Assert.Null(clock.AtNextRead);
        Assert.Equal(1, queue.Count);
    }

    private sealed class CallingClock : TimeProvider
    {
        public Action? AtNextRead { get; set; }

        public override long GetTimestamp()
        {
            (var due, AtNextRead) = (AtNextRead, null);
            due?.Invoke();
            return 0;
        }
    }
}
