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
using MiniKube.Store.Tests.Consensus;

namespace MiniKube.Store.Tests.Integrity;

/// <summary>The leader, whose id is 0xA1, compares its keys with those of members 2 and 3.</summary>
public sealed class PeriodicCorruptCheckTests
{
    private static readonly TimeSpan SlowHash = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("same", "same", null)]
    [InlineData("same", "down", null)]
    [InlineData("other", "same", 2)]
    [InlineData("other", "other", 0xA1)]
    [InlineData("other", "down", 0)]
    [InlineData("damaged", "same", 2)]
    [InlineData("damaged", "damaged", 0)]
    public async Task The_alarm_names_a_member_only_if_a_majority_differs_from_it(string second, string third, int? blamed) =>
        Assert.Equal((ulong?)blamed, await CheckAsync(new MemoryValueTier(), second, third));

    [Fact]
    public async Task The_others_get_more_time_if_hashing_is_slow() =>
        Assert.Equal(2ul, await CheckAsync(new HookedTier(() => _time.Advance(SlowHash)), "other", "slow"));

    [Fact]
    public async Task A_member_with_a_missing_value_says_that_it_is_damaged()
    {
        await using var cluster = new TestCluster(1);
        await cluster.StartAllAsync();
        Assert.Equal(HistoryHash.Damaged, await ((IPeerReports)cluster.Hosts[1]).HashAsync(0, default));
    }

    [Fact]
    public async Task A_leader_with_a_missing_value_raises_the_alarm_for_itself() =>
        Assert.Equal(0xA1ul, await CheckAsync(new MemoryValueTier(), "same", "same", losesValues: true));

    [Fact]
    public async Task A_snapshot_that_is_installed_during_the_hash_is_not_taken_for_damage()
    {
        using var leader = new StoreStateMachine(new MemoryValueTier(), listener: null, new LeaseClock(_time));
        var reading = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var installed = new ManualResetEventSlim();
        using var follower = new StoreStateMachine(new HookedTier(WaitForInstallation), listener: null, new LeaseClock(_time));
        await PutAsync(new LocalConsensus(follower));
        var consensus = new LocalConsensus(leader);
        await PutAsync(consensus);
        await PutAsync(consensus);
        await consensus.ProposeAsync(StoreCommand.Encode(new CompactionRequest { Revision = leader.View.Revision }), default);
        using var snapshot = new MemoryStream();
        await using (var source = leader.CaptureSnapshot()) await source.WriteToAsync(snapshot, default);
        snapshot.Position = 0;

        var hashing = follower.HashAsync(0, default);
        await reading.Task;
        await follower.RestoreAsync(snapshot, appliedIndex: 3, default);
        installed.Set();

        Assert.Null(await hashing);

        void WaitForInstallation()
        {
            reading.TrySetResult();
            installed.Wait();
        }
    }

    private static async Task PutAsync(LocalConsensus consensus)
    {
        var bytes = ByteString.CopyFromUtf8("a");
        await consensus.ProposeAsync(StoreCommand.Encode(new PutRequest { Key = bytes, Value = bytes }), default);
    }

    /// <summary>Returns the member of the alarm; null if none is raised.</summary>
    private async Task<ulong?> CheckAsync(IValueTier values, string second, string third, bool losesValues = false)
    {
        using var state = new StoreStateMachine(values, listener: null, new LeaseClock(_time));
        var consensus = new LocalConsensus(state);
        consensus.Members = new MemberList(
            [new() { Id = 2, PeerUrls = [] }, new() { Id = 3, PeerUrls = [] }, .. consensus.Members.Members], []);
        await PutAsync(consensus);
        var peers = new Peers((await state.HashAsync(0, default))!, second, third, _time);
        if (losesValues)
        {
            values.Clear();
            values.ForgetCleared();
        }

        var parts = new StoreParts(consensus, state, new WatchHub(), new MetricRegistry());
        await new PeriodicCorruptCheck(TimeSpan.Zero, parts, _time, NullLogger.Instance).CheckAsync(peers, default);
        return state.Alarms.All.SingleOrDefault()?.MemberID;
    }

    private sealed class Peers(HistoryHash own, string second, string third, FakeTimeProvider time) : IPeerComparison
    {
        public ProtocolRange Protocol => throw new NotSupportedException();

        public int ClusterProtocol => throw new NotSupportedException();

        public TimeSpan AnswerTimeout => TimeSpan.FromSeconds(5);

        public Task Replayed => Task.CompletedTask;

        public Task<HistoryHash?> HashOfAsync(ulong memberId, long revision, CancellationToken cancellationToken)
        {
            var behavior = memberId == 2 ? second : third;
            if (behavior == "down") time.Advance(TimeSpan.FromHours(1));
            if (behavior == "slow") time.Advance(SlowHash);
            return Task.FromResult<HistoryHash?>(cancellationToken.IsCancellationRequested ? null : behavior switch
            {
                "other" => own with { Hash = own.Hash + 1 },
                "damaged" => HistoryHash.Damaged,
                _ => own,
            });
        }
    }

    private sealed class HookedTier(Action beforeRead) : IValueTier
    {
        private readonly MemoryValueTier _values = new();

        public long AllocatedBytes => _values.AllocatedBytes;

        public void Write(long id, ByteString value) => _values.Write(id, value);

        public ByteString? Read(long id)
        {
            beforeRead();
            return _values.Read(id);
        }

        public void Remove(long id, int length) => _values.Remove(id, length);

        public void Clear() => _values.Clear();

        public void ForgetCleared() => _values.ForgetCleared();

        public void Dispose() => _values.Dispose();
    }
}
