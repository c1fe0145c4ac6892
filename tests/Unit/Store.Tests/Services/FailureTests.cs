using System.Net;
using System.Net.Http.Headers;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Services;

/// <summary>The responses that clients get when something is wrong.</summary>
public sealed class FailureTests
{
    [Fact]
    public async Task Above_the_quota_puts_fail_until_the_alarm_is_disarmed()
    {
        await using var store = await LocalStore.StartAsync(o => o with { QuotaBackendBytes = 20_000 });
        var (kv, maintenance) = (new KV.KVClient(store.Channel), new Maintenance.MaintenanceClient(store.Channel));
        RpcException? refusal = null;
        long revision = 0;
        for (var i = 0; i < 30 && refusal is null; i++)
        {
            try
            {
                revision = (await kv.PutAsync(Put("k", new string('x', 1000)))).Header.Revision;
            }
            catch (RpcException e)
            {
                refusal = e;
            }
        }

        Assert.Equal(
            (StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded"), (refusal!.StatusCode, refusal.Status.Detail));
        var alarms = await maintenance.AlarmAsync(new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get });
        Assert.Equal(AlarmType.Nospace, Assert.Single(alarms.Alarms).Alarm);
        Assert.Single((await kv.RangeAsync(new RangeRequest { Key = Bytes("k") })).Kvs);
        await kv.CompactAsync(new CompactionRequest { Revision = revision });
        Assert.Equal(StatusCode.ResourceExhausted, (await FailAsync(kv.PutAsync(Put("a", "1")))).StatusCode);
        var disarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = alarms.Alarms[0].MemberID,
            Alarm = AlarmType.Nospace,
        };
        await maintenance.AlarmAsync(disarm);
        await kv.PutAsync(Put("a", "1"));
        await kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Bytes("k") });
    }

    [Fact]
    public async Task The_history_is_not_compacted_during_a_corruption_alarm()
    {
        await using var store = await LocalStore.StartAsync();
        var (kv, maintenance) = (new KV.KVClient(store.Channel), new Maintenance.MaintenanceClient(store.Channel));
        var first = (await kv.PutAsync(Put("a", "1"))).Header.Revision;
        var compaction = new CompactionRequest { Revision = (await kv.PutAsync(Put("a", "2"))).Header.Revision };
        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Corrupt, MemberID = 1 };
        await maintenance.AlarmAsync(alarm);

        var refusal = await FailAsync(kv.CompactAsync(compaction));
        Assert.Equal((StatusCode.DataLoss, "etcdserver: corrupt cluster"), (refusal.StatusCode, refusal.Detail));
        Assert.Equal(Bytes("1"), (await kv.RangeAsync(new RangeRequest { Key = Bytes("a"), Revision = first })).Kvs[0].Value);

        alarm.Action = AlarmRequest.Types.AlarmAction.Deactivate;
        await maintenance.AlarmAsync(alarm);
        await kv.CompactAsync(compaction);
    }

    [Theory]
    [InlineData(ConsensusFailure.NoLeader, StatusCode.Unavailable, "etcdserver: no leader")]
    [InlineData(ConsensusFailure.Timeout, StatusCode.Unavailable, "etcdserver: request timed out")]
    [InlineData(ConsensusFailure.LeaderLost, StatusCode.Unavailable,
        "etcdserver: request timed out, possibly due to previous leader failure")]
    [InlineData(ConsensusFailure.TooManyRequests, StatusCode.ResourceExhausted, "etcdserver: too many requests")]
    [InlineData(ConsensusFailure.NoSpace, StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded")]
    public async Task Consensus_failures_have_etcds_messages(ConsensusFailure failure, StatusCode code, string text)
    {
        await using var store = await LocalStore.StartAsync();
        var kv = new KV.KVClient(store.Channel);
        await kv.PutAsync(Put("a", "1"));
        store.Consensus.Failing = failure;
        var write = await FailAsync(kv.PutAsync(Put("a", "2")));
        var read = await FailAsync(kv.RangeAsync(new RangeRequest { Key = Bytes("a") }));
        Assert.Equal((code, text, code), (write.StatusCode, write.Detail, read.StatusCode));
        var stale = await kv.RangeAsync(new RangeRequest { Key = Bytes("a"), Serializable = true });
        Assert.Equal("1", stale.Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_call_with_a_malformed_header_is_the_clients_error()
    {
        await using var store = await LocalStore.StartAsync();
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(new Uri(store.Address), "/etcdserverpb.Watch/Watch"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent([]),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        request.Headers.TryAddWithoutValidation("a!b", "c");
        using var answer = await http.SendAsync(request);
        Assert.Equal("13", answer.Headers.Concat(answer.TrailingHeaders).Single(h => h.Key == "grpc-status").Value.Single());
    }

    [Fact]
    public async Task Clients_that_require_a_leader_are_refused_without_one()
    {
        await using var store = await LocalStore.StartAsync(o => o with { ElectionTimeout = 500, HeartbeatInterval = 100 });
        var wants = new Metadata { { "hasleader", "true" } };
        using var watch = new Watch.WatchClient(store.Channel).Watch(wants);
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Bytes("a") } });
        Assert.True(await watch.ResponseStream.MoveNext());
        store.Consensus.SetLeader(new LeaderInfo(0, 3, IsLeader: false, IsLearner: false));
        var ended = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext());
        Assert.Equal("etcdserver: no leader", ended.Status.Detail);
        var read = await FailAsync(
            new KV.KVClient(store.Channel).RangeAsync(new RangeRequest { Key = Bytes("a"), Serializable = true }, wants));
        Assert.Equal("etcdserver: no leader", read.Detail);
    }

    [Fact]
    public async Task A_learner_answers_serializable_reads_only()
    {
        await using var store = await LocalStore.StartAsync();
        store.Consensus.SetLeader(new LeaderInfo(9, 3, IsLeader: false, IsLearner: true));
        var kv = new KV.KVClient(store.Channel);
        Assert.Equal("etcdserver: rpc not supported for learner", (await FailAsync(kv.PutAsync(Put("a", "1")))).Detail);
        Assert.Equal(
            "etcdserver: rpc not supported for learner", (await FailAsync(kv.RangeAsync(new RangeRequest { Key = Bytes("a") }))).Detail);
        await kv.RangeAsync(new RangeRequest { Key = Bytes("a"), Serializable = true });
    }

    [Fact]
    public async Task Health_reports_the_problem()
    {
        await using var store = await LocalStore.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(store.Address) };
        Assert.Equal("{\"health\":\"true\",\"reason\":\"\"}", await http.GetStringAsync("/health"));
        Assert.Equal("ok", await http.GetStringAsync("/readyz"));
        Assert.Contains("\"etcdserver\":\"3.5.", await http.GetStringAsync("/version"), StringComparison.Ordinal);
        Assert.Contains("etcd_mvcc_db_total_size_in_bytes", await http.GetStringAsync("/metrics"), StringComparison.Ordinal);
        store.Consensus.Failing = ConsensusFailure.NoLeader;
        store.Consensus.SetLeader(new LeaderInfo(0, 3, IsLeader: false, IsLearner: false));
        using var sick = await http.GetAsync("/health");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, sick.StatusCode);
        Assert.Contains("RAFT NO LEADER", await sick.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var ready = await http.GetAsync("/readyz");
        Assert.Equal(HttpStatusCode.InternalServerError, ready.StatusCode);
        Assert.Equal("ok", await http.GetStringAsync("/livez"));
    }

    [Fact]
    public async Task Idle_watches_receive_progress_notifications()
    {
        await using var store = await LocalStore.StartAsync(o => o with { WatchProgressNotifyInterval = TimeSpan.FromMilliseconds(100) });
        using var watch = new Watch.WatchClient(store.Channel).Watch();
        await watch.RequestStream.WriteAsync(
            new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Bytes("quiet"), ProgressNotify = true } });
        Assert.True(await watch.ResponseStream.MoveNext());
        var last = (await new KV.KVClient(store.Channel).PutAsync(Put("other", "1"))).Header.Revision;
        do Assert.True(await watch.ResponseStream.MoveNext());
        while (watch.ResponseStream.Current.Header.Revision < last);
        Assert.Empty(watch.ResponseStream.Current.Events);
    }

    [Theory]
    [InlineData("new", "periodic", 100, 1000, null)]
    [InlineData("old", "periodic", 100, 1000, "unexpected --initial-cluster-state old")]
    [InlineData("new", "daily", 100, 1000, "unsupported compaction mode daily")]
    [InlineData("new", "periodic", 500, 1000, "--election-timeout should be at least as 5 times as --heartbeat-interval")]
    public void Invalid_options_are_refused(string state, string mode, int heartbeat, int election, string? expected) =>
        Assert.Equal(
            expected,
            new ControlPlane.Store.StoreOptions
            {
                InitialClusterState = state,
                AutoCompactionMode = mode,
                HeartbeatInterval = heartbeat,
                ElectionTimeout = election,
            }.Validate());

    [Theory]
    [InlineData("http://0.0.0.0:2380", null)]
    [InlineData("http://[::1]:2380", null)]
    [InlineData("http://localhost:2380", null)]
    [InlineData("http://store-1:2380", "expected IP in URL for binding (http://store-1:2380)")]
    [InlineData("store-1:2380", "URL scheme must be http or https: store-1:2380")]
    public void Members_listen_on_addresses_and_not_on_names(string url, string? expected) =>
        Assert.Equal(expected, new ControlPlane.Store.StoreOptions { ListenPeerUrls = [url] }.Validate());

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static PutRequest Put(string key, string value) => new() { Key = Bytes(key), Value = Bytes(value) };

    private static async Task<Status> FailAsync<T>(AsyncUnaryCall<T> call) =>
        (await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync)).Status;
}
