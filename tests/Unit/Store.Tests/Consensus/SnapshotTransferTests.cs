using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Raft.V1;
using SnapshotPoint = MiniKube.Machinery.Raft.Log.SnapshotPoint;

namespace MiniKube.Store.Tests.Consensus;

/// <summary>Member 1 sends a snapshot to member 2. Each has its own clock.</summary>
public sealed class SnapshotTransferTests : IAsyncLifetime
{
    private const int Large = 32 << 20;

    private readonly FakeTimeProvider _leaderTime = new();
    private readonly FakeTimeProvider _followerTime = new();
    private readonly Reports _reports = new();
    private readonly GrpcPeers _follower;
    private readonly GrpcChannel _channel;
    private readonly SnapshotSender _sender;

    public SnapshotTransferTests()
    {
        string url = $"http://127.0.0.1:{Ports.Take()}";
        _follower = new GrpcPeers(new PeerOptions { ListenUrls = [url], Time = _followerTime });
        _channel = GrpcChannels.Open(url);
        _sender = new SnapshotSender("store-2", _reports, _leaderTime, NullLogger.Instance);
    }

    public async ValueTask InitializeAsync() => await _follower.StartAsync(_reports, default);

    public async ValueTask DisposeAsync()
    {
        await _follower.DisposeAsync();
        _channel.Dispose();
    }

    [Theory]
    [InlineData(100)]
    [InlineData(Large)]
    public async Task The_leader_gives_up_on_a_follower_that_stalls(int bytes)
    {
        _reports.Open = () => new MemoryStream(new byte[bytes]);
        _reports.Receive = (_, cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);
        Task sending = SendAsync();
        await TestCluster.EventuallyAsync(() => _reports.Receiving is not null);
        await AdvanceUntilCompletedAsync(_leaderTime, sending);
        Assert.Equal([false], _reports.Results);
    }

    [Fact]
    public async Task The_follower_gives_up_on_a_leader_that_stalls()
    {
        _reports.Open = () => new HookedFile(cancellationToken => Task.Delay(Timeout.Infinite, cancellationToken));
        Task sending = SendAsync();
        await TestCluster.EventuallyAsync(() => _reports.Receiving is not null);
        await AdvanceUntilCompletedAsync(_followerTime, _reports.Receiving!);
        Assert.False(_reports.Receiving!.IsCompletedSuccessfully);
        await AdvanceUntilCompletedAsync(_leaderTime, sending);
    }

    [Fact]
    public async Task A_slow_transfer_succeeds_as_long_as_it_makes_progress()
    {
        _reports.Open = () => new HookedFile(_ =>
        {
            _leaderTime.Advance(SnapshotSender.ChunkTimeout / 2);
            return Task.CompletedTask;
        });
        Task sending = SendAsync();
        await TestCluster.EventuallyAsync(() => sending.IsCompleted);
        Assert.Equal([true], _reports.Results);
    }

    [Fact]
    public async Task The_pause_after_a_failure_grows_until_a_transfer_succeeds()
    {
        foreach (int seconds in new[] { 1, 2, 4, 8, 10, 10 }) await FailAfterAsync(seconds);
        _reports.Open = () => new MemoryStream(new byte[100]);
        await SendAsync();
        await FailAfterAsync(1);
    }

    private async Task FailAfterAsync(int seconds)
    {
        _reports.Open = () => null;
        _reports.Results.Clear();
        Task sending = SendAsync();
        _leaderTime.Advance(TimeSpan.FromSeconds(seconds - 0.5));
        Assert.Empty(_reports.Results);
        _leaderTime.Advance(TimeSpan.FromSeconds(0.5));
        await TestCluster.EventuallyAsync(() => sending.IsCompleted);
        Assert.Equal([false], _reports.Results);
    }

    private static Task AdvanceUntilCompletedAsync(FakeTimeProvider time, Task task) => TestCluster.EventuallyAsync(() =>
    {
        time.Advance(SnapshotSender.ChunkTimeout);
        return task.IsCompleted;
    });

    private Task SendAsync()
    {
        var point = new SnapshotPoint(5, 1, new ConfState { Voters = [1, 2] });
        var offer = new Message { Type = MessageType.Snapshot, From = 1, To = 2, Term = 1, Snapshot = point };
        var hello = new PeerHello { ClusterId = _reports.ClusterId, MemberId = 1, LowestProtocol = 1, HighestProtocol = 2 };
        return _sender.SendAsync(_channel, offer, hello, default);
    }

    private sealed class HookedFile(Func<CancellationToken, Task> beforeRead) : MemoryStream(new byte[1 << 20])
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await beforeRead(cancellationToken);
            return await base.ReadAsync(buffer, cancellationToken);
        }
    }

    /// <summary>Serves both sides.</summary>
    private sealed class Reports : IPeerReports
    {
        public Func<Stream?> Open { get; set; } = () => null;

        public Func<Stream, CancellationToken, Task> Receive { get; set; } = (file, token) => file.CopyToAsync(Stream.Null, token);

        public Task? Receiving { get; private set; }

        public List<bool> Results { get; } = [];

        public ulong ClusterId => 7;

        public ulong MemberId => 2;

        public MemberList Members { get; } = new([], []);

        public void SnapshotSent(ulong memberId, bool success) => Results.Add(success);

        public Stream? OpenSnapshot(ulong index) => Open();

        public Task ReceiveSnapshotAsync(Message offer, Stream file, CancellationToken cancellationToken) =>
            Receiving = Receive(file, cancellationToken);

        public ValueTask ReceiveAsync(Message message, bool more, CancellationToken cancellationToken) => throw new NotSupportedException();

        public void Unreachable(ulong memberId) => throw new NotSupportedException();

        public Task<MemberList> ChangeMembershipAsync(MemberChange change, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
