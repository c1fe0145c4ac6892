using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.LoadBalancers;

namespace MiniKube.Proxy.Tests;

public sealed class ClockTests : ICommandRunner
{
    private readonly AdjustableTime _time = new();
    private int _commands;

    [Fact]
    public async Task Rules_are_written_after_the_clock_was_set_back()
    {
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://127.0.0.1:1") });
        await using var healthChecks = new HealthCheckPorts(_time);
        var (options, log) = (new ProxyOptions(), NullLogger.Instance);
        var loop = new ProxyLoop(options, "n1", client.Server, new InformerFactory(client, NullLoggerFactory.Instance, _time), this,
            healthChecks, new ProxyMetrics(new MetricRegistry()), new EventRecorder(client, "proxy", "n1", _time, log), _time, log);
        await loop.SyncRulesAsync(default);

        _time.SetBack(TimeSpan.FromHours(2));
        var next = loop.SyncRulesAsync(default);
        Assert.False(next.IsCompleted);
        _time.Advance(options.IptablesMinSyncPeriod);

        await next.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task Counters_are_read_after_the_clock_was_set_back()
    {
        var connections = new EndpointConnections(new ProxyOptions(), this, new MetricRegistry(), _time, NullLogger.Instance);
        await connections.RefreshAsync(default);

        _time.SetBack(TimeSpan.FromHours(2));
        _time.Advance(TimeSpan.FromSeconds(1));
        await connections.RefreshAsync(default);

        Assert.Equal(2, _commands);
    }

    Task<CommandResult> ICommandRunner.RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken)
    {
        _commands++;
        return Task.FromResult(new CommandResult(0, arguments.Contains("-j") || arguments.Contains("-json") ? "[]" : "", ""));
    }
}
