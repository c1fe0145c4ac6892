using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Tests.Simulation;

public sealed class LoadBalancersTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-pool-").FullName);
    private readonly ClusterPorts _ports = ClusterPorts.Free();
    private readonly CancellationTokenSource _timeout = new(Clusters.Whole.WaitTimeout);

    public void Dispose()
    {
        _timeout.Dispose();
        Directory.Delete(_paths.Root, recursive: true);
    }

    [Fact]
    public async Task A_cluster_that_loses_its_pool_takes_back_addresses_and_finalizers()
    {
        await using (var before = await StartAsync("192.0.2.0/24"))
        {
            var services = before.Admin.Resource<Service>();
            var spec = new ServiceSpec { Type = "LoadBalancer", Ports = [new() { Port = 80 }] };
            await services.CreateAsync(new Service { Metadata = new() { Namespace = "default", Name = "front" }, Spec = spec }, default);
            Assert.True(await services.WatchAsync("default", new ListOptions(), _timeout.Token)
                .AnyAsync(change => change.Object.Status?.LoadBalancer?.Ingress is [{ Ip: "192.0.2.1" }]));
        }

        await using var after = await StartAsync(pool: null);
        var front = await after.Admin.Resource<Service>().GetAsync("default", "front", default);
        Assert.Empty(front.Status?.LoadBalancer?.Ingress ?? []);
        Assert.Empty(front.Metadata!.Finalizers ?? []);
    }

    private Task<HostedCluster> StartAsync(string? pool) => HostedCluster.StartAsync(
        new() { Nodes = 0, Scheduler = false, Controllers = [], LoadBalancerPool = pool }, _paths, _ports, NullLoggerFactory.Instance,
        _timeout.Token);
}
