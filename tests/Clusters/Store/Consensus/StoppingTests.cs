namespace MiniKube.Store.Tests.Consensus;

[Collection(nameof(Elections))]
public sealed class StoppingTests
{
    /// <summary>This happens when all members are stopped at once.</summary>
    [Fact]
    public async Task A_leader_does_not_wait_for_a_successor_that_is_gone()
    {
        var clock = new Clock();
        await using var cluster = new TestCluster(3) { Adapt = options => options with { Time = clock } };
        await cluster.StartAllAsync();
        await TestCluster.PutAsync(await cluster.LeaderAsync(), "x");
        var leader = await cluster.LeaderAsync();

        clock.HasDeadlines = false;
        foreach (var follower in cluster.Hosts.Keys.Where(id => id != leader.MemberId))
            cluster.Network.Isolated[follower] = true;
        var stopping = cluster.StopAsync(leader.MemberId);

        await TestCluster.EventuallyAsync(() => stopping.IsCompleted);
        Assert.True(stopping.IsCompletedSuccessfully);
    }

    private sealed class Clock : TimeProvider
    {
        /// <summary>If false, only the new timers that repeat are started.</summary>
        public bool HasDeadlines { get; set; } = true;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, HasDeadlines || period != Timeout.InfiniteTimeSpan ? dueTime : period, period);
    }
}
