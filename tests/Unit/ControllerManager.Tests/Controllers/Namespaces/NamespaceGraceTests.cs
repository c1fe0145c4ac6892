using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Controllers.Namespaces;

public sealed class NamespaceGraceTests
{
    [Fact]
    public async Task The_content_of_a_namespace_stays_for_five_seconds()
    {
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(), NullLoggerFactory.Instance);
        await using var client = api.Client("test");
        await using var context =
            new ControllerContext(new InformerFactory(client, logs, time), api.Client, new MetricRegistry(), time, logs);
        await client.Resource<Namespace>().CreateAsync(new() { Metadata = new() { Name = "shop" } }, default);
        await client.Resource<ConfigMap>().CreateAsync(new() { Metadata = new() { Namespace = "shop", Name = "a" } }, default);
        await client.Resource<Namespace>().DeleteAsync(null, "shop", null, default);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var running = context.RunAsync([new ControllerEntry("test", Composed.Namespaces)], stop.Token);

        // On a slow machine, more time passes before the content is gone, but never less.
        for (; api.All("configmaps").Count > 0; await Task.Delay(50, stop.Token)) time.Advance(TimeSpan.FromMilliseconds(100));

        await stop.CancelAsync();
        await running;
        Assert.InRange(time.GetUtcNow() - time.Start, TimeSpan.FromSeconds(5), TimeSpan.MaxValue);
    }
}
