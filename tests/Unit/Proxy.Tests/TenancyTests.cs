using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Proxy.Tests;

public sealed class TenancyTests : ICommandRunner, IEventRecorder
{
    private readonly List<string> _written = [];
    private readonly List<string> _events = [];
    private string _output = "";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_tenants_have_their_connections_and_packets_limited(bool hasTenants)
    {
        var options = hasTenants ? new ProxyOptions { MultiTenant = true } : new();
        var (time, log) = (TimeProvider.System, NullLogger.Instance);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://127.0.0.1:1") });
        await using var healthChecks = new HealthCheckPorts(time);
        using var loop = new ProxyLoop(options, "n1", client.Server, new InformerFactory(client, NullLoggerFactory.Instance, time), this,
            healthChecks, new ProxyMetrics(new MetricRegistry()), this, time, log);
        using var addresses = new Node.Proxy.Policies.PodAddresses();

        await loop.SyncRulesAsync(default);
        await new PodPacketLoop(options, addresses, this, time, log).SyncAsync(default);

        var rules = string.Concat(_written);
        Assert.All(["MK-POD-LIMIT", "dns-limits", "fragments-limits", "limit rate"],
            limit => Assert.Equal(hasTenants, rules.Contains(limit, StringComparison.Ordinal)));
        Assert.Equal(hasTenants, options.NamespaceSizeLimit is not null);
        Assert.Contains("oif missing drop", rules, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(12, 1)]
    public async Task Refused_connections_to_the_API_are_reported(int packets, int events)
    {
        var limit = new ApiConnections("n1", this, this);
        var rules = new RuleSet(IpFamily.V4);
        limit.AddTo(rules, ["10.244.1.0/24"], [IPEndPoint.Parse("192.0.2.10:6443")], includesOwnNode: false);
        _output = $"    pkts      bytes target     prot\n      {packets}      720 REJECT     6    --  *\n";

        await limit.ReportAsync(default);

        Assert.Matches("^-s 10.244.1.0/24 -d 192.0.2.10/32 -p tcp .* -m tcp --dport 6443 -m connlimit ",
            Assert.Single(rules.Filter["MK-POD-LIMIT"]!));
        Assert.Equal(events, _events.Count(message => message.Contains("limit api-connections-of-pods", StringComparison.Ordinal)));
    }

    Task<CommandResult> ICommandRunner.RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken)
    {
        _written.Add(input ?? "");
        return Task.FromResult(new CommandResult(0, arguments.Contains("-json") || arguments.Contains("-j") ? "[]" : _output, ""));
    }

    void IEventRecorder.Event(IKubeObject about, string type, string reason, string message) => _events.Add(message);
}
