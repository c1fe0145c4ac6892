using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>When a member sends heartbeats, steps down and campaigns. The election timeout is 10 ticks.</summary>
public sealed class TimeoutTests
{
    [Fact]
    public void Heartbeats_are_sent_at_their_interval()
    {
        RaftNode leader = Member.Start(c => c with { HeartbeatTicks = 3 }).Elected();
        Assert.Equal([0, 0, 2, 0, 0, 2], Enumerable.Range(0, 6).Select(_ => leader.Tick(1).Count).ToList());
    }

    [Fact]
    public void A_leader_without_a_quorum_steps_down_after_one_timeout_and_sends_no_further_heartbeat()
    {
        RaftNode node = Member.Start().Elected();
        node.Tick(9);
        Assert.Equal(RaftRole.Leader, node.Role);
        Assert.Empty(node.Tick(1));
        Assert.Equal(RaftRole.Follower, node.Role);
    }

    [Fact]
    public void After_a_broken_connection_only_four_campaigns_are_repeated_early()
    {
        RaftNode node = Member.Start();
        node.Receive(new Message { Type = MessageType.Heartbeat, From = 2, Term = 5 });
        node.ReportUnreachable(2);

        int[] campaigns = [.. Enumerable.Range(0, 200).Where(_ => node.Tick(1).Count > 0)];

        int[] pauses = [.. campaigns.Zip(campaigns.Skip(1), (earlier, later) => later - earlier)];
        Assert.All(pauses[..4], pause => Assert.InRange(pause, 2, 5));
        Assert.All(pauses[4..], pause => Assert.InRange(pause, 10, 19));
    }

    [Theory]
    [InlineData(true, RaftRole.Leader)]
    [InlineData(false, RaftRole.Follower)]
    public void Only_a_member_that_is_alone_skips_the_timeout(bool alone, RaftRole role)
    {
        ConfState members = alone ? new() { Voters = [1] } : Member.Three;
        var (ticked, asked) = (Member.Start(members: members), Member.Start(members: members));
        ticked.Tick(1);
        asked.CampaignIfAlone();
        asked.Flush();
        Assert.Equal((role, role), (ticked.Role, asked.Role));
    }

    [Fact]
    public void A_removed_member_may_campaign_but_a_learner_a_joining_member_and_the_leader_do_not()
    {
        var others = new ConfState { Voters = [2, 3] };
        Assert.Equal(RaftRole.PreCandidate, AfterCampaign(Member.Start(members: others)));
        Assert.Equal(RaftRole.Follower, AfterCampaign(Member.Start(members: others with { Learners = [1] })));
        Assert.Equal(RaftRole.Follower, AfterCampaign(Member.Start(members: ConfState.Empty)));
        Assert.Equal(RaftRole.Leader, AfterCampaign(Member.Start().Elected()));

        static RaftRole AfterCampaign(RaftNode node)
        {
            node.Campaign();
            return node.Role;
        }
    }
}
