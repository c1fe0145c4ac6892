namespace MiniKube.Raft.Tests.Scenarios;

public sealed class ForwardingTests
{
    [Fact]
    public void Forwarded_proposals_share_messages_up_to_the_size_limit()
    {
        var group = new Group(3, config => config with { MaxMessageBytes = 2500 });
        group.Elect(1);
        foreach (int size in (int[])[1000, 1000, 1000, 3000, 1000]) group[2].Propose(new byte[size]);
        group.Settle();
        Assert.Equal([2, 1, 1, 1], group.SentBy(2).Where(m => m.Type == MessageType.Propose).Select(m => m.Entries.Length));
        Assert.Equal([1000, 1000, 1000, 3000, 1000], group.AppliedBy(1).Select(value => value.Length));
    }
}
