using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.CloudControllerManager.Providers.External;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.CloudControllerManager.Tests.Providers.External;

public sealed class ExternalCloudTests
{
    [Fact]
    public async Task AProviderCanBeAProcessOfItsOwnThatStartsLater()
    {
        var socket = Path.Combine(Path.GetTempPath(), $"cloud-{Guid.NewGuid():N}.sock");
        var connecting = ExternalCloud.ConnectAsync(new ExternalCloudConfig { Address = "unix://" + socket }, "home", TimeProvider.System,
            NullLogger.Instance, CancellationToken.None);
        await using var provider = new ProviderProcess(socket);
        await provider.StartAsync();
        using var cloud = await connecting;
        Assert.Null(cloud.Routes);

        await using var world = new CloudWorld(cloud);
        await world.AddNodeAsync("node-1");
        await world.AddNodeAsync("gone", ready: false);
        await world.AddServiceAsync("web", new ServiceSpec { LoadBalancerSourceRanges = ["198.51.100.0/24"] });
        await world.Api.UntilAsync(() => world.AddressOf("web") == "203.0.113.9", "the provider's address");
        await world.Api.UntilAsync(() => world.Find("nodes", "gone") is null, "the node without a machine deleted");
        await world.Api.UntilAsync(
            () => CloudWorld.Text(world.Find("nodes", "node-1")!["spec"]?["providerID"]) == "example://node-1", "a provider id");
        lock (provider.Balancers)
        {
            var request = provider.Balancers["web"];
            Assert.Equal(("home", "default", "198.51.100.0/24"),
                (request.ClusterName, request.Namespace, Assert.Single(request.SourceRanges)));
            Assert.Equal((80, 30080), (request.Ports[0].Port, request.Ports[0].NodePort));
        }

        await world.PatchAsync<Service>("default", "web", """{"metadata":{"annotations":{"example.com/refuse":""}}}""");
        await world.EventAsync("SyncLoadBalancerFailed", "over quota");
        Assert.Equal("203.0.113.9", world.AddressOf("web"));
        await world.DeleteServiceAsync("web");
        await world.Api.UntilAsync(() => world.Find("services", "web") is null, "the Service gone");
        lock (provider.Balancers) Assert.Empty(provider.Balancers);
    }
}
