using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Integration.Tests.Store;

namespace MiniKube.Integration.Tests.ApiServer;

public sealed class FullStoreTests
{
    [Fact]
    public async Task A_store_that_is_full_of_history_is_compacted_although_it_refuses_writes()
    {
        using var folder = new TemporaryFolder();
        await using var member = new OurMember(folder["data"], "--quota-backend-bytes=1000000");
        await member.StartAsync();
        var value = new string('x', 300_000);
        for (var i = 0; i < 3; i++) await member.PutAsync("key", value);
        await Assert.ThrowsAsync<RpcException>(() => member.PutAsync("key", value));

        var options = new StoreOptions { Servers = [member.Address] };
        using var connection = new StoreConnection(options, TimeProvider.System);
        var client = new StoreClient(connection, options);
        Assert.True((await client.SizeAsync(default)).IsFull);
        using var stop = new CancellationTokenSource();
        var compacting = new Compactor(client, TimeSpan.FromMilliseconds(20), TimeSpan.Zero, TimeProvider.System, NullLogger.Instance)
            .RunAsync(stop.Token);
        await member.Process.WaitUntilAsync(async () => (await client.SizeAsync(default)).Used < 400_000);
        await stop.CancelAsync();
        await compacting;
    }

    [Fact]
    public async Task Large_objects_do_not_all_expire_in_one_revision()
    {
        using var folder = new TemporaryFolder();
        await using var member = new OurMember(folder["data"]);
        await member.StartAsync();
        var options = new StoreOptions { Servers = [member.Address], WriteBudget = TimeSpan.FromMinutes(1) };
        using var connection = new StoreConnection(options, TimeProvider.System);
        using var pool = new LeasePool(new StoreClient(connection, options), TimeProvider.System);
        var leases = new HashSet<long>();
        for (var i = 0; i < 20; i++) leases.Add(await pool.TakeAsync(TimeSpan.FromHours(1), 1 << 20, default));
        Assert.Equal(3, leases.Count);
    }
}
