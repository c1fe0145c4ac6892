using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Raft.V1;

namespace MiniKube.Store.Tests.Consensus;

/// <summary>A peer that completes the handshake and then reads nothing.</summary>
public sealed class SlowPeerTests
{
    private const int Large = 16 << 20;

    [Fact]
    public async Task Whoever_brings_a_large_message_does_not_wait_for_the_peer()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var peer = new Member { Id = 2, PeerUrls = [$"http://{listener.LocalEndpoint}"], Name = "slow" };
        await using var peers = new GrpcPeers(new PeerOptions { ListenUrls = [$"http://127.0.0.1:{Ports.Take()}"] });
        await peers.StartAsync(new Reports(), CancellationToken.None);
        peers.SetMembers(new MemberList([peer], []));
        using Socket connection = await listener.AcceptSocketAsync();
        await connection.SendAsync(Hello());
        await TestCluster.EventuallyAsync(() => peers.IsConnected(2));

        peers.Send(new Message { Type = MessageType.Heartbeat, From = 1, To = 2, Term = 1 });
        peers.Send(new Message
        {
            Type = MessageType.Append,
            From = 1,
            To = 2,
            Term = 1,
            Entries = new[] { new Entry(1, 1, EntryType.Normal, new byte[Large]) },
        });
        await Task.Run(peers.Flush).WaitAsync(TimeSpan.FromMinutes(5));
    }

    [Fact]
    public async Task Closing_a_link_reports_a_queued_snapshot_as_lost_but_not_the_peer_as_unreachable()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var reports = new Reports();
        await using (var peers = new GrpcPeers(new PeerOptions { ListenUrls = [$"http://127.0.0.1:{Ports.Take()}"] }))
        {
            await peers.StartAsync(reports, CancellationToken.None);
            peers.SetMembers(new MemberList([new Member { Id = 2, PeerUrls = [$"http://{listener.LocalEndpoint}"] }], []));
            peers.Send(new Message { Type = MessageType.Snapshot, From = 1, To = 2, Term = 1 });
            peers.Send(new Message { Type = MessageType.Append, From = 1, To = 2, Term = 1 });
            peers.SetMembers(MemberList.Empty);
        }

        Assert.False(reports.WasSnapshotSent);
        Assert.False(reports.WasUnreachable);
    }

    private static byte[] Hello()
    {
        byte[] hello = new PeerHello { LowestProtocol = 1, HighestProtocol = 2 }.ToByteArray();
        var frame = new byte[PeerStream.FrameHeader + hello.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, hello.Length);
        hello.CopyTo(frame, PeerStream.FrameHeader);
        return frame;
    }

    private sealed class Reports : IPeerReports
    {
        public ulong ClusterId => 1;

        public ulong MemberId => 1;

        public MemberList Members => MemberList.Empty;

        public bool? WasSnapshotSent { get; private set; }

        public bool WasUnreachable { get; private set; }

        public ValueTask ReceiveAsync(Message message, bool more, CancellationToken cancellationToken) => ValueTask.CompletedTask;

        public void Unreachable(ulong memberId) => WasUnreachable = true;

        public void SnapshotSent(ulong memberId, bool success) => WasSnapshotSent = success;

        public Stream? OpenSnapshot(ulong index) => null;

        public Task ReceiveSnapshotAsync(Message offer, Stream file, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<MemberList> ChangeMembershipAsync(MemberChange change, CancellationToken cancellationToken) => Task.FromResult(Members);
    }
}
