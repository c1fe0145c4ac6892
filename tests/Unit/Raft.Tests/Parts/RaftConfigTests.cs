using MiniKube.Machinery.Raft;
using MiniKube.Raft.Tests.Scenarios;

namespace MiniKube.Raft.Tests.Parts;

public sealed class RaftConfigTests
{
    [Fact]
    public void A_member_does_not_start_with_a_setting_that_is_out_of_range()
    {
        AssertRefused("member id", c => c with { Id = 0 });
        AssertRefused("heartbeat ticks must be at least 1", c => c with { HeartbeatTicks = 0 });
        AssertRefused("election ticks must be greater", c => c with { ElectionTicks = 3, HeartbeatTicks = 3 });
        AssertRefused("one message", c => c with { MaxInflightMessages = 0 });
        AssertRefused("one round", c => c with { MaxOpenRounds = 0 });
        AssertRefused("one forward", c => c with { MaxForwards = 0 });
        AssertRefused("quorum check", c => c with { ReadMode = ReadMode.Lease, CheckQuorum = false });
    }

    [Fact]
    public void A_member_with_the_smallest_settings_commits()
    {
        RaftNode leader = Member.Start(
            c => c with { HeartbeatTicks = 1, ElectionTicks = 2, MaxInflightMessages = 1, MaxOpenRounds = 1, MaxForwards = 1 }).Elected();
        leader.Acknowledge(2, 11);
        Assert.Equal(11ul, leader.Committed);
    }

    private static void AssertRefused(string message, Func<RaftConfig, RaftConfig> configure) =>
        Assert.Contains(message, Assert.Throws<ArgumentException>(() => Member.Start(configure)).Message, StringComparison.Ordinal);
}
