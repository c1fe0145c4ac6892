using MiniKube.Machinery.Raft;

namespace MiniKube.Raft.Tests.Scenarios;

/// <summary>Member 1 of a group on its own. The test writes the messages of the others, and reads each <see cref="Ready"/>.</summary>
internal static class Member
{
    public static ConfState Three { get; } = new() { Voters = [1, 2, 3] };

    /// <summary>A follower in term 5 with a snapshot at index 10 of term 1, followed by uncommitted entries of the given terms.</summary>
    public static RaftNode Start(Func<RaftConfig, RaftConfig>? configure = null, ConfState? members = null, ulong vote = 0,
        params ulong[] terms)
    {
        var config = new RaftConfig { Id = 1, Random = new Random(1) };
        var state = new RecoveredState(new HardState(5, vote, 10), new SnapshotPoint(10, 1, members ?? Three), Entries(11, terms));
        return new RaftNode(configure?.Invoke(config) ?? config, state);
    }

    /// <summary>Wins term 6 with the votes of members 2 and 3. The first entry of the term is stored, but not committed.</summary>
    public static RaftNode Elected(this RaftNode node)
    {
        node.Campaign();
        foreach (MessageType answer in (MessageType[])[MessageType.PreVoteResponse, MessageType.VoteResponse])
        {
            node.Receive(new Message { Type = answer, From = 2, Term = 6 });
            node.Receive(new Message { Type = answer, From = 3, Term = 6 });
        }

        Assert.Equal(RaftRole.Leader, node.Role);
        return node;
    }

    public static Entry[] Entries(ulong first, params ulong[] terms) =>
        [.. terms.Select((term, i) => new Entry(term, first + (ulong)i, EntryType.Normal, "x"u8.ToArray()))];

    /// <summary>Handles a message, and returns the messages that follow.</summary>
    public static List<Message> Receive(this RaftNode node, Message message)
    {
        node.Step(message);
        return node.Flush();
    }

    public static List<Message> Acknowledge(this RaftNode node, ulong from, ulong index) =>
        node.Receive(new Message { Type = MessageType.AppendResponse, From = from, Term = node.Term, Index = index });

    public static List<Message> AnswerHeartbeat(this RaftNode node, ulong from) =>
        node.Receive(new Message { Type = MessageType.HeartbeatResponse, From = from, Term = node.Term });

    /// <summary>Makes proposals of one byte, which must be accepted, and returns the messages that follow.</summary>
    public static List<Message> ProposeMany(this RaftNode node, int count)
    {
        for (int i = 0; i < count; i++) Assert.Equal(ProposeOutcome.Accepted, node.Propose("x"u8.ToArray()));
        return node.Flush();
    }

    public static List<Message> Tick(this RaftNode node, int times)
    {
        for (int i = 0; i < times; i++) node.Tick();
        return node.Flush();
    }

    /// <summary>Stores and applies everything, and returns the messages to send.</summary>
    public static List<Message> Flush(this RaftNode node)
    {
        List<Message> sent = [];
        for (int round = 0; node.HasReady; round++)
        {
            Assert.True(round < 100, "the member does not come to rest");
            Ready ready = node.Ready();
            sent.AddRange([.. ready.Messages, .. ready.MessagesAfterPersist]);
            node.Advance(ready);
            if (ready.Committed.Length > 0) node.ReportApplied(ready.Committed.Span[^1].Index);
        }

        return sent;
    }
}
