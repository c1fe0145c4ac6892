using Microsoft.Extensions.Time.Testing;
using MiniKube.Node.Proxy.LoadBalancers;

namespace MiniKube.Proxy.Tests;

public sealed class HealthCheckPortsTests
{
    [Fact]
    public async Task A_node_is_not_healthy_while_its_syncs_keep_failing()
    {
        var time = new FakeTimeProvider();
        await using var ports = new HealthCheckPorts(time);
        ports.Apply(new Dictionary<int, LocalEndpoints> { [30999] = new("default", "web", 1) });
        foreach (var isHealthy in (bool[])[true, false])
        {
            ports.SyncStarted();
            time.Advance(TimeSpan.FromSeconds(40));
            Assert.Equal(isHealthy, ports.AnswerFor(30999)!.IsHealthy);
        }
        Assert.Contains("\"serviceProxyHealthy\":false", ports.AnswerFor(30999)!.ToJson(), StringComparison.Ordinal);

        ports.SyncSucceeded();
        time.Advance(TimeSpan.FromHours(1));
        Assert.True(ports.AnswerFor(30999)!.IsHealthy);
    }
}
