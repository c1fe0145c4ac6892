using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.Store.Tests.Consensus;

namespace MiniKube.Store.Tests.Snapshots;

/// <summary>A snapshot must leave the member enough threads and processor time to answer requests.</summary>
public sealed class SnapshotLoadTests
{
    [Fact]
    public async Task A_snapshot_waits_for_the_disk_on_no_thread_of_the_pool()
    {
        await using var cluster = new TestCluster(1, snapshotCount: 10);
        await cluster.StartAllAsync();
        var isOnPool = new ConcurrentQueue<bool>();
        cluster.Machines[1].Reading = () => isOnPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);

        for (var i = 0; i < 12; i++) await TestCluster.PutAsync(cluster.Hosts[1], $"{i}".PadRight(100_000));
        await TestCluster.EventuallyAsync(() => isOnPool.Count >= 5);

        Assert.DoesNotContain(true, isOnPool);
    }

    [Theory]
    [InlineData(10, 20)]
    [InlineData(200, 400)]
    [InlineData(60_000, 2000)]
    public async Task A_snapshot_rests_twice_as_long_as_it_has_worked_also_on_a_busy_machine(int workMilliseconds, int restMilliseconds)
    {
        var time = new RecordedTimers();
        await using var stream = new ThrottledStream(Stream.Null, time);
        time.Advance(TimeSpan.FromMilliseconds(workMilliseconds));

        var write = stream.WriteAsync(new byte[1].AsMemory());
        time.Advance(TimeSpan.FromHours(1));
        await write;

        Assert.Equal(TimeSpan.FromMilliseconds(restMilliseconds), time.Last);
    }

    private sealed class RecordedTimers : FakeTimeProvider
    {
        public TimeSpan Last { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Last = dueTime, period);
    }
}
