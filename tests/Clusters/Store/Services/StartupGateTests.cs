using System.Net;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Services;
using MiniKube.Store.Tests.Consensus;

namespace MiniKube.Store.Tests.Services;

/// <summary>When a starting member begins to respond.</summary>
[Collection(nameof(Elections))]
public sealed class StartupGateTests
{
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(2);

    [Fact]
    public async Task A_restarted_member_serves_after_catching_up()
    {
        await using var cluster = new TestCluster(3);
        await cluster.StartAllAsync();
        var leader = await cluster.LeaderAsync();
        var away = cluster.Founders.First(f => f.Id != leader.MemberId);
        await cluster.StopAsync(away.Id);
        for (var i = 0; i < 50; i++) await TestCluster.PutAsync(leader, $"v{i}");

        cluster.Network.Isolated[away.Id] = true;
        var back = await cluster.StartAsync(away, joins: false);
        var gate = new StartupGate(back, TimeSpan.FromDays(1), TimeProvider.System);
        var opening = gate.RunAsync(CancellationToken.None);
        Assert.False(gate.IsOpen);
        cluster.Network.Isolated.TryRemove(away.Id, out _);
        await opening;
        Assert.True(gate.IsOpen);
        Assert.Contains("v49", cluster.Machines[away.Id].Items);
    }

    [Fact]
    public async Task A_member_without_a_quorum_answers_with_its_own_data()
    {
        await using var cluster = new TestCluster(3);
        await cluster.StartAllAsync();
        for (var i = 0; i < 20; i++) await TestCluster.PutAsync(await cluster.LeaderAsync(), $"v{i}");
        foreach (var member in cluster.Founders) await cluster.StopAsync(member.Id);

        var alone = await cluster.StartAsync(cluster.Founders[0], joins: false);
        var gate = new StartupGate(alone, LeaderTimeout, TimeProvider.System);
        await gate.RunAsync(CancellationToken.None);
        Assert.True(gate.IsOpen);
        Assert.Contains("v15", cluster.Machines[1].Items);
    }

    [Fact]
    public async Task Calls_wait_until_the_member_has_caught_up()
    {
        var caughtUp = new TaskCompletionSource();
        await using var store = await LocalStore.StartAsync(o => o with { ElectionTimeout = 100_000 }, caughtUp: caughtUp.Task);
        using var http = new HttpClient { BaseAddress = new Uri(store.Address) };
        var read = new KV.KVClient(store.Channel).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("a"), Serializable = true });
        foreach (var path in new[] { "/health", "/health?serializable=true", "/readyz" })
        {
            using var answer = await http.GetAsync(path);
            Assert.NotEqual(HttpStatusCode.OK, answer.StatusCode);
            Assert.Contains("still catching up", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        Assert.Equal("ok", await http.GetStringAsync("/livez"));
        Assert.Contains("etcd_server_id", await http.GetStringAsync("/metrics"), StringComparison.Ordinal);
        Assert.False(read.ResponseAsync.IsCompleted);
        caughtUp.SetResult();
        await read;
        Assert.Equal("ok", await http.GetStringAsync("/readyz"));
    }

    [Fact]
    public async Task A_call_that_waits_too_long_is_refused_as_unavailable()
    {
        await using var store = await LocalStore.StartAsync(
            o => o with { ElectionTimeout = 50, HeartbeatInterval = 10 }, caughtUp: Task.Delay(Timeout.Infinite));
        store.Consensus.SetLeader(new LeaderInfo(0xB1, 3, IsLeader: false, IsLearner: false));
        var read = new KV.KVClient(store.Channel).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("a"), Serializable = true });
        Assert.Equal(StatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => read.ResponseAsync)).StatusCode);
    }
}
