using Etcdserverpb;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>A member that has no leader refuses clients that require one, and reads that need the other members.</summary>
public sealed class LeaderlessStoreTests : IAsyncLifetime
{
    private WebApplication _app = null!;
    private StorageParts _storage = null!;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<LeaderlessKv>().AddRouting().AddGrpc();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(
            k => k.Listen(System.Net.IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2));
        _app = builder.Build();
        _app.UseRouting();
        _app.MapGrpcService<LeaderlessKv>();
        await _app.StartAsync();
        var store = new StoreOptions { Servers = [_app.Urls.First()], ReadBudget = TimeSpan.FromSeconds(3) };
        _storage = new StorageParts(new ApiServerOptions { Store = store }, TimeProvider.System, NullLoggerFactory.Instance);
    }

    public async ValueTask DisposeAsync()
    {
        _storage.Dispose();
        await _app.DisposeAsync();
    }

    [Fact]
    public async Task Caches_are_filled_with_what_the_member_has()
    {
        KindCache cache = _storage.Caches.For(StoredObjects.ConfigMaps);

        await cache.EnsureLoadedAsync(default);

        Assert.Equal(5, cache.Snapshot().Revision);
        Assert.Contains("no leader", _storage.Connection.Health.Down);
    }

    /// <summary>A server that stops must not take its own cancellation for a failure of the store.</summary>
    [Fact]
    public async Task A_cancelled_call_is_not_a_failure_of_the_store() =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _storage.Client.CurrentRevisionAsync(new CancellationToken(canceled: true)));

    private sealed class LeaderlessKv : KV.KVBase
    {
        public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context) =>
            !request.Serializable || context.RequestHeaders.GetValue("hasleader") == "true"
                ? throw new RpcException(new Status(StatusCode.Unavailable, "etcdserver: no leader"))
                : Task.FromResult(new RangeResponse { Header = new ResponseHeader { Revision = 5 } });
    }
}
