namespace MiniKube.Store.Tests.Consensus;

public sealed class FirstElectionTests
{
    /// <summary>The timeout is longer than the test waits.</summary>
    [Fact]
    public async Task A_new_cluster_elects_a_leader_without_an_election_timeout()
    {
        await using var cluster = new TestCluster(3) { Adapt = o => o with { ElectionTicks = 10_000, CampaignsFirst = o.Self.Id == 1 } };

        await cluster.StartAllAsync();

        Assert.Same(cluster.Hosts[1], await cluster.LeaderAsync());
    }
}
