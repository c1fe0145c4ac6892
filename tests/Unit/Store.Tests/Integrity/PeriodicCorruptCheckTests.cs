using Etcdserverpb;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Integrity;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Watch;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Store.Tests.Integrity;

/// <summary>The leader, whose id is 0xA1, compares its keys with those of members 2 and 3.</summary>
public sealed class PeriodicCorruptCheckTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("same", "same", null)]
    [InlineData("same", "down", null)]
    [InlineData("other", "same", 2)]
    [InlineData("other", "other", 0xA1)]
    [InlineData("other", "down", 0)]
    public async Task The_alarm_names_a_member_only_if_a_majority_differs_from_it(string second, string third, int? blamed) =>
        Assert.Equal((ulong?)blamed, await CheckAsync(new MemoryValueTier(), second, third));

    /// <summary>Returns the member of the alarm; null if none is raised.</summary>
    private async Task<ulong?> CheckAsync(IValueTier values, string second, string third)
    {
        using var state = new StoreStateMachine(values, listener: null, new LeaseClock(_time));
        var consensus = new LocalConsensus(state);
        consensus.Members = new MemberList(
            [new() { Id = 2, PeerUrls = [] }, new() { Id = 3, PeerUrls = [] }, .. consensus.Members.Members], []);
        var bytes = ByteString.CopyFromUtf8("a");
        await consensus.ProposeAsync(StoreCommand.Encode(new PutRequest { Key = bytes, Value = bytes }), default);
        var peers = new Peers((await state.HashAsync(0, default))!, second, third, _time);
        var parts = new StoreParts(consensus, state, new WatchHub(), new MetricRegistry());
        await new PeriodicCorruptCheck(TimeSpan.Zero, parts, _time, NullLogger.Instance).CheckAsync(peers, default);
        return state.Alarms.All.SingleOrDefault()?.MemberID;
    }

    private sealed class Peers(HistoryHash own, string second, string third, FakeTimeProvider time) : IPeerComparison
    {
        public ProtocolRange Protocol => throw new NotSupportedException();

        public int ClusterProtocol => throw new NotSupportedException();

        public Task Replayed => Task.CompletedTask;

        public Task<HistoryHash?> HashOfAsync(ulong memberId, long revision, CancellationToken cancellationToken)
        {
            var behavior = memberId == 2 ? second : third;
            if (behavior == "down") time.Advance(TimeSpan.FromHours(1));
            return Task.FromResult<HistoryHash?>(cancellationToken.IsCancellationRequested ? null : behavior switch
            {
                "other" => own with { Hash = own.Hash + 1 },
                _ => own,
            });
        }
    }
}
