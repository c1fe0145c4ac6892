using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Conntrack;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>What one Service with many ports and endpoints may take from a node.</summary>
public sealed class LargeServiceTests
{
    private readonly NftRules _rules = new(ClusterCidr);

    [Fact]
    public void Session_affinity_takes_one_set_that_starts_small() => Assert.Equal(
        "add set ip kube-proxy affinity-default/web/10800 "
            + "{ typeof ip saddr . numgen random mod 1; flags dynamic,timeout; timeout 10800s; }",
        Assert.Single(Sticky("10.244.1.2", "10.244.1.3"), line => line.Contains("dynamic", StringComparison.Ordinal)));

    [Fact]
    public void An_endpoint_that_returns_does_not_get_its_clients_back()
    {
        Sticky("10.244.1.2", "10.244.1.3");
        Sticky("10.244.1.3");
        Assert.Equal(["endpoint-3", "endpoint-2"], Sticky("10.244.1.2", "10.244.1.3")
            .Where(line => line.Contains(" update @", StringComparison.Ordinal)).Select(line => line.Split(' ')[4]));
    }

    [Fact]
    public async Task Flows_to_removed_endpoints_do_not_wait_for_node_ports()
    {
        var commands = new SlowNodePorts();
        var flows = new FlowRemoval(commands, TimeProvider.System, NullLogger.Instance);
        using var stop = new CancellationTokenSource();
        flows.Add([["-D", ConntrackPlan.NodePort, "30053"], ["-D", "--dst-nat", "10.244.1.2"]]);
        var running = flows.RunAsync(stop.Token);
        Assert.Equal(["-D", "--dst-nat", "10.244.1.2"], await commands.Completed.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        await stop.CancelAsync();
        await running;
    }

    private string[] Sticky(params string[] endpoints)
    {
        var ports = Ports([Service("web", new ServiceSpec { SessionAffinity = "ClientIP" })],
            Slice("web", [.. endpoints.Select(ip => Ready(ip))]));
        return _rules.Build(ports, 40000, []).ChangeFrom(null).Update.Split('\n');
    }

    private sealed class SlowNodePorts : ICommandRunner
    {
        public TaskCompletionSource<IReadOnlyList<string>> Completed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
            CancellationToken cancellationToken)
        {
            if (arguments.Contains(ConntrackPlan.NodePort)) await Task.Delay(Timeout.Infinite, cancellationToken);
            Completed.SetResult([.. arguments.SkipWhile(a => a != "-D")]);
            return new CommandResult(0, "", "");
        }
    }
}
