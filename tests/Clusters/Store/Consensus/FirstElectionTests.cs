using MiniKube.ControlPlane.Store.Membership;

namespace MiniKube.Store.Tests.Consensus;

[Collection(nameof(Elections))]
public sealed class FirstElectionTests
{
    /// <summary>The timeout is longer than the test waits.</summary>
    [Fact]
    public async Task A_new_cluster_elects_a_leader_without_an_election_timeout()
    {
        await using var cluster = new TestCluster(2)
        {
            Adapt = o => o with { ElectionTicks = 4_000, CampaignsFirst = o.Self.Id == 1, StrictReconfigCheck = false },
        };

        await cluster.StartAllAsync();

        Assert.Same(cluster.Hosts[1], await cluster.LeaderAsync());
        await TestCluster.PutAsync(cluster.Hosts[1], "a");

        // Otherwise the last member to stop would try to hand over its leadership, for two election timeouts.
        await cluster.Hosts[1].ChangeMembershipAsync(new(MemberChangeKind.Remove, cluster.Founders[1]), CancellationToken.None);
    }
}
