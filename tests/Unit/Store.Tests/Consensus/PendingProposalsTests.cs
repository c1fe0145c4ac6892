using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Consensus;

public sealed class PendingProposalsTests
{
    [Fact]
    public void A_proposal_is_lost_only_once_each_time_it_is_sent()
    {
        var proposals = new PendingProposals(TimeProvider.System, new Random(1), limit: 10, TimeSpan.FromSeconds(5));
        PendingProposal pending = proposals.Add(RequestKind.State, Proposal.Of("v"u8));
        (pending.SentTerm, pending.SentTo) = (1, 0xA);
        Assert.Equal([pending], proposals.LostBefore(2));
        Assert.Empty(proposals.LostBefore(3));

        (pending.SentTerm, pending.SentTo) = (4, 0xB);
        Assert.Empty(proposals.LostBefore(4));
        Assert.Equal([pending], proposals.LostBefore(5));
    }
}
