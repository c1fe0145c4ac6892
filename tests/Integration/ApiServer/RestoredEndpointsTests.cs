using MiniKube.ControlPlane.ApiServer.Composition.LiveServers;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Integration.Tests.Store;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>A backup contains the addresses of its cluster's API servers. Pods of the restored cluster must not be sent there.</summary>
public sealed class RestoredEndpointsTests
{
    private const string Former = "192.0.2.1";
    private const string FormerOfOldRelease = "192.0.2.2";
    private const string Slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";

    [Fact]
    public async Task A_restored_server_is_not_ready_while_the_former_servers_are_endpoints()
    {
        using var folder = new TemporaryFolder();
        await BackUpAsync(folder);
        await using var restored = new OurMember(folder["restored"]);
        string[] restore = ["snapshot", "restore", folder["s.db"], .. restored.Identity];
        (await Tool.RunAsync(OurMember.Binary, restore, cancellationToken: CancellationToken.None)).Require();
        await restored.StartAsync();

        await using var server = await RunningApiServer.StartAsync(restored.Address);

        Assert.DoesNotContain("192.0.2.", await server.ReadTextAsync(Slices), StringComparison.Ordinal);
        Assert.DoesNotContain("192.0.2.", await server.ReadTextAsync("/api/v1/namespaces/default/endpoints"), StringComparison.Ordinal);
        var options = new StoreOptions { Servers = [restored.Address] };
        using var connection = new StoreConnection(options, TimeProvider.System);
        var leases = new ServerLeases(new StoreClient(connection, options), new StorageKeys("/registry"), TimeProvider.System);
        Assert.All(await leases.LiveAsync(CancellationToken.None), live => Assert.Equal("10.9.8.7", live.Ip));
    }

    private static async Task BackUpAsync(TemporaryFolder folder)
    {
        await using var store = new OurMember(folder["former"]);
        await store.StartAsync();
        await store.PutAsync($"/registry/masterleases/{FormerOfOldRelease}:6443", """{"kind":"Endpoints","apiVersion":"v1"}""");
        await using var server = await RunningApiServer.StartAsync(store.Address, options => options with { AdvertiseAddress = Former });
        await store.Process.WaitUntilAsync(async () =>
        {
            var slices = await server.ReadTextAsync(Slices);
            return slices.Contains(Former, StringComparison.Ordinal) && slices.Contains(FormerOfOldRelease, StringComparison.Ordinal);
        });
        await store.EtcdctlAsync("snapshot", "save", folder["s.db"]);
    }
}
