using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.Integration.Tests.Store;

public sealed class OurClusterKvTests(OurCluster store) : KvSuite(store), IClassFixture<OurCluster>;

/// <summary>Three members and their failures. The tests share one cluster, and each uses keys of its own.</summary>
public sealed class OurClusterTests(OurCluster cluster) : IClassFixture<OurCluster>, IAsyncLifetime
{
    public async ValueTask InitializeAsync() => await cluster.HealAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Any_member_takes_any_request()
    {
        for (var i = 0; i < 3; i++) await PutAsync(i, $"k{i}", $"v{i}");
        for (var i = 0; i < 3; i++)
        {
            for (var k = 0; k < 3; k++) Assert.Equal($"v{k}", await GetAsync(i, $"k{k}"));
        }
    }

    [Fact]
    public async Task Etcdctl_sees_every_member()
    {
        var table = await EtcdctlAsync("endpoint", "status", "--cluster", "-w", "table");
        for (var i = 0; i < 3; i++) Assert.Contains(cluster.AddressOf(i), table, StringComparison.Ordinal);
        Assert.Single(table.Split('\n'), line => line.Contains("|      true |", StringComparison.Ordinal));
        Assert.Equal(3, (await EtcdctlAsync("member", "list")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        var hashes =
            (await EtcdctlAsync("endpoint", "hashkv", "--cluster")).Split('\n',
                StringSplitOptions.RemoveEmptyEntries).Select(l => l.Split(", ")[1]);
        Assert.Single(hashes.Distinct());
    }

    [Fact]
    public async Task A_client_without_a_certificate_is_refused()
    {
        var result = await Etcdctl.RunAsync([$"--endpoints={cluster.Address}", $"--cacert={cluster.CertificateFolder}/ca.crt",
            "--command-timeout=2s", "--dial-timeout=2s", "get", "x"]);
        Assert.NotEqual(0, result.ExitCode);
    }

    [Fact]
    public async Task A_killed_leader_is_replaced_and_catches_up_when_it_returns()
    {
        await PutAsync(0, "before", "1");
        var leader = await cluster.LeaderAsync();
        await cluster.KillAsync(leader);
        var other = (leader + 1) % 3;
        await cluster.WaitUntilWritableAsync(other);
        await PutAsync(other, "during", "2");
        cluster.Start(leader);
        await cluster.WaitUntilWritableAsync(leader);
        Assert.Equal(("1", "2"), (await GetAsync(leader, "before"), await GetAsync(leader, "during")));
    }

    [Fact]
    public async Task After_a_restart_of_all_members_none_answers_from_the_past()
    {
        await Task.WhenAll(Enumerable.Range(0, 50).Select(async writer =>
        {
            for (var i = 0; i < 200; i++) await PutAsync(0, $"w{writer}", $"{i}");
        }));
        var written = (await Kv(0).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("w0") })).Header.Revision;
        for (var i = 0; i < 3; i++) await cluster.KillAsync(i);
        // A member that finds no leader in five election timeouts answers from its own log. A busy machine needs more than the usual.
        for (var i = 0; i < 3; i++) cluster.Start(i, electionTimeout: "15000");
        var first = await Task.WhenAll(Enumerable.Range(0, 3).Select(FirstRevisionAsync));
        for (var i = 0; i < 3; i++) await cluster.KillAsync(i);
        Assert.All(first,
            revision => Assert.True(revision >= written,
                $"{written} had been written, the first answers were of {string.Join(", ", first)}"));
    }

    [Fact]
    public async Task Without_a_quorum_writes_fail_and_serializable_reads_go_on()
    {
        await PutAsync(2, "a", "1");
        Assert.Equal("1", await GetAsync(0, "a"));
        await cluster.KillAsync(1);
        await cluster.KillAsync(2);
        var e = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            while (true) await Kv(0).PutAsync(Put("b", "2"), deadline: DateTime.UtcNow.AddMinutes(5));
        });
        Assert.Equal(StatusCode.Unavailable, e.StatusCode);
        Assert.StartsWith("etcdserver: ", e.Status.Detail, StringComparison.Ordinal);
        var read = await Kv(0).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("a"), Serializable = true });
        Assert.Equal("1", read.Kvs[0].Value.ToStringUtf8());
        cluster.Start(1);
        await cluster.WaitUntilWritableAsync(1);
        Assert.Equal("1", await GetAsync(0, "a"));
    }

    [Fact]
    public async Task A_snapshot_restores_into_a_newcluster()
    {
        await PutAsync(0, "kept", "1");
        using var folder = new TemporaryFolder();
        await Etcdctl.RunAsync([$"--endpoints={cluster.Address}", .. cluster.EtcdctlFlags, "snapshot", "save", folder["s.db"]]);
        var peer = $"http://127.0.0.1:{Ports.Take()}";
        var client = $"http://127.0.0.1:{Ports.Take()}";
        string[] identity = ["--name=r", $"--data-dir={folder["r"]}", $"--initial-cluster=r={peer}",
            $"--initial-advertise-peer-urls={peer}"];
        (await cluster.RunBinaryAsync(["snapshot", "restore", folder["s.db"], .. identity])).Require();
        await using var member = ChildProcess.Start(
            TestedPrograms.PathOf("mk-store"),
            [.. identity, "--listen-peer-urls", peer, "--listen-client-urls", client]);
        using var channel = GrpcChannels.Open(client);
        var kv = new KV.KVClient(channel);
        RangeResponse? answer = null;
        await member.WaitUntilAsync(async () =>
        {
            try
            {
                answer = await kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("kept") },
                    deadline: DateTime.UtcNow.AddSeconds(5));
                return true;
            }
            catch (RpcException)
            {
                return false;
            }
        });
        Assert.Equal("1", answer!.Kvs[0].Value.ToStringUtf8());
        Assert.True(answer.Header.Revision > 1_000_000_000);
        var old = kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("kept"), Revision = answer.Kvs[0].ModRevision });
        Assert.Equal(StatusCode.OutOfRange, (await Assert.ThrowsAsync<RpcException>(() => old.ResponseAsync)).StatusCode);
    }

    /// <summary>The result of the first serializable read that succeeds.</summary>
    private async Task<long> FirstRevisionAsync(int member)
    {
        long revision = 0;
        await cluster.WaitUntilAsync(member, async () =>
            revision = (await Kv(member).RangeAsync(
                new RangeRequest { Key = ByteString.CopyFromUtf8("w0"), Serializable = true })).Header.Revision);
        return revision;
    }

    /// <summary>Retries like a client if the leader changes.</summary>
    private Task PutAsync(int member, string key, string value) =>
        cluster.WaitUntilAsync(member, () => Kv(member).PutAsync(Put(key, value), deadline: DateTime.UtcNow.AddSeconds(20)).ResponseAsync);

    private KV.KVClient Kv(int member) => new(cluster.ChannelOf(member));

    private static PutRequest Put(string key, string value) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) };

    private async Task<string?> GetAsync(int member, string key) =>
        (await Kv(member).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8(key) })).Kvs.FirstOrDefault()?.Value.ToStringUtf8();

    private async Task<string> EtcdctlAsync(params string[] arguments) =>
        (await Etcdctl.RunAsync([$"--endpoints={cluster.Address}", .. cluster.EtcdctlFlags, .. arguments])).Require();
}
