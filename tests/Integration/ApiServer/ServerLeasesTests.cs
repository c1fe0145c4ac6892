using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Composition.LiveServers;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Integration.Tests.Store;

namespace MiniKube.Integration.Tests.ApiServer;

public sealed class ServerLeasesTests
{
    [Fact]
    public async Task A_lone_server_seldom_writes_and_the_next_server_shortens_the_life_of_its_key()
    {
        using var folder = new TemporaryFolder();
        await using var member = new OurMember(folder["data"]);
        await member.StartAsync();
        var options = new StoreOptions { Servers = [member.Address], WriteBudget = TimeSpan.FromMinutes(1) };
        using var connection = new StoreConnection(options, TimeProvider.System);
        var (client, time) = (new StoreClient(connection, options), new FakeTimeProvider());
        var (first, second) = (new ServerAddress("192.0.2.1", 6443), new ServerAddress("192.0.2.2", 6443));
        var lone = new ServerLeases(client, new StorageKeys("/registry"), time);

        await lone.RenewAsync(first, default);
        var written = await KeyAsync();
        time.Advance(TimeSpan.FromMinutes(9));
        await lone.RenewAsync(first, default);
        Assert.Equal(written, await KeyAsync());

        time.Advance(TimeSpan.FromMinutes(1));
        await lone.RenewAsync(first, default);
        Assert.NotEqual(written.Lease, (written = await KeyAsync()).Lease);

        await new ServerLeases(client, new StorageKeys("/registry"), time).RenewAsync(second, default);
        await member.Process.WaitUntilAsync(async () => await lone.LiveAsync(default) is []);

        async Task<Mvccpb.KeyValue> KeyAsync() => (await client.GetAsync("/registry/masterleases/192.0.2.1:6443", 0, default)).Value!;
    }

    [Fact]
    public async Task A_key_lives_longer_after_a_slow_renewal()
    {
        using var folder = new TemporaryFolder();
        await using var member = new OurMember(folder["data"]);
        await member.StartAsync();
        var options = new StoreOptions { Servers = [member.Address], WriteBudget = TimeSpan.FromMinutes(1) };
        using var connection = new StoreConnection(options, TimeProvider.System);
        var client = new StoreClient(connection, options);
        await client.PutAsync("/registry/masterleases/192.0.2.2:6443", "{}"u8.ToArray(), 0, default);
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromSeconds(8) }; // 16 seconds pass during a renewal
        var leases = new ServerLeases(client, new StorageKeys("/registry"), time);

        await leases.RenewAsync(new ServerAddress("192.0.2.1", 6443), default);
        await leases.RenewAsync(new ServerAddress("192.0.2.1", 6443), default);

        var key = (await client.GetAsync("/registry/masterleases/192.0.2.1:6443", 0, default)).Value!;
        var lease = await new Etcdserverpb.Lease.LeaseClient(member.Channel).LeaseTimeToLiveAsync(new() { ID = key.Lease });
        Assert.Equal(15 + (2 * 16), lease.GrantedTTL);
    }
}
