using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeIpam;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Controllers.NodeIpam;

public sealed class NodeIpamFailoverTests
{
    [Fact]
    public async Task A_new_leader_sees_the_CIDRs_that_the_previous_one_allocated()
    {
        var api = new InMemoryApi();
        await using var client = InMemoryApi.Client("test", new StaleCache(api));
        var allocated = new NodeSpec { PodCIDR = "10.244.0.0/24", PodCIDRs = ["10.244.0.0/24"] };
        await client.Resource<Node>().CreateAsync(new Node { Metadata = new() { Name = "a" } }, default);
        await client.Resource<Node>().CreateAsync(new Node { Metadata = new() { Name = "b" }, Spec = allocated }, default);
        var (time, logs) = (TimeProvider.System, NullLoggerFactory.Instance);
        var informers = new InformerFactory(client, logs, time);
        await using var context = new ControllerContext(informers, api.Client, new MetricRegistry(), time, logs);
        var options = new ControllerManagerOptions { AllocateNodeCidrs = true };
        using var stop = new CancellationTokenSource();

        var running = context.RunAsync([new ControllerEntry("ipam", c => NodeIpamController.Create(c, options))], stop.Token);
        await api.UntilAsync(() => CidrOfA() is not null, "a CIDR");
        await stop.CancelAsync();
        await running;

        Assert.Equal("10.244.1.0/24", CidrOfA());

        string? CidrOfA() => (string?)api.All("nodes")[0]["spec"]?["podCIDR"];
    }

    /// <summary>Leaves node b out of lists that accept any version.</summary>
    private sealed class StaleCache(InMemoryApi api) : DelegatingHandler(api)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.Query.Contains("resourceVersion=0", StringComparison.Ordinal))
                request.RequestUri = new Uri($"{request.RequestUri}&fieldSelector=metadata.name%3Da");
            return base.SendAsync(request, cancellationToken);
        }
    }
}
