using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeIpam;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Controllers.NodeIpam;

public sealed class ManyNodesTests
{
    [Fact]
    public async Task Nodes_that_are_patched_at_the_same_time_get_different_CIDRs()
    {
        var api = new InMemoryApi();
        await using var client = api.Client("test");
        for (var n = 0; n < 100; n++) await client.Resource<Node>().CreateAsync(new Node { Metadata = new() { Name = $"n{n}" } }, default);
        var (time, logs) = (TimeProvider.System, NullLoggerFactory.Instance);
        var informers = new InformerFactory(client, logs, time);
        await using var context = new ControllerContext(informers, api.Client, new MetricRegistry(), time, logs);
        var options = new ControllerManagerOptions { AllocateNodeCidrs = true };
        using var stop = new CancellationTokenSource();

        var running = context.RunAsync([new ControllerEntry("ipam", c => NodeIpamController.Create(c, options))], stop.Token);
        await api.UntilAsync(() => !Cidrs().Contains(null), "all CIDRs");
        await stop.CancelAsync();
        await running;

        Assert.Equal(100, Cidrs().Distinct().Count());

        IEnumerable<string?> Cidrs() => api.All("nodes").Select(node => (string?)node["spec"]?["podCIDR"]);
    }
}
