using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Controllers.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.ControllerManager.Tests;

public sealed class ResourceMonitorsTests
{
    [Fact]
    public async Task A_new_APIService_is_discovered_before_the_periodic_refresh()
    {
        var (time, discoveries) = (new FakeTimeProvider(), 0);
        await using var client = new InMemoryApi().Client("test");
        await client.Resource<APIService>().CreateAsync(new APIService { Metadata = new ObjectMeta { Name = "v1.example.com" } }, default);
        using var stop = new CancellationTokenSource();
        var monitors = new ResourceMonitors(client, _ => { }, (_, _) => { }, (_, _) => { },
            (_, _) => Task.FromResult(Interlocked.Increment(ref discoveries)), time, NullLogger.Instance);
        var running = monitors.RunAsync(stop.Token);
        await monitors.Synced;

        for (var i = 0; i < 20_000 && Volatile.Read(ref discoveries) < 2; i++)
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            await Task.Delay(1);
        }

        await stop.CancelAsync();
        await running;
        Assert.True(discoveries > 1);
    }
}
