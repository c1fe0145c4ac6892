using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Node.Proxy.PodNetwork;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Proxy.Tests;

/// <summary>The real kernel, behind programs that refuse whatever mentions one feature.</summary>
public sealed class KernelFeaturesTests : IAsyncLifetime, ICommandRunner
{
    private static readonly NullLogger Log = NullLogger.Instance;
    private readonly TestNode _node = new();
    private readonly ProxyOptions _options = new() { MultiTenant = true };
    private string _missing = "nothing";

    public async ValueTask InitializeAsync() => await _node.CreateAsync();

    public async ValueTask DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData("nothing", true, true, true)]
    [InlineData("connlimit", false, true, true)]
    [InlineData("recent", true, false, true)]
    [InlineData("rpfilter", true, true, false)]
    [InlineData("raw", true, true, false)]
    [InlineData("ip6tables", true, true, true)]
    public async Task Rules_are_written_without_an_optional_feature(string missing, bool limits, bool affinity, bool senders)
    {
        _missing = missing;
        var features = await KernelFeatures.DetectAsync(_options, this, Log, default);
        Assert.Equal((limits, affinity, senders), (features.HasConnectionLimits, features.HasSessionAffinity, features.HasSenderCheck));

        await WriteServiceAsync(this, features);
        await using var client = NewClient();
        using var policies = new PolicyLoop(_options, Informers(client), this, TimeProvider.System, Log, features);
        await policies.SyncAsync(default);

        var rules = await _node.RequireAsync("iptables-save", [], null, default);
        Assert.Contains("--to-destination 10.244.1.5:80", rules, StringComparison.Ordinal);
        Assert.DoesNotContain("MK-FEATURE-TEST", rules, StringComparison.Ordinal);
        Assert.Equal((limits, affinity, senders), (Has("-m connlimit"), Has("-m recent"), Has("-m rpfilter")));
        Assert.Null(policies.Problem);

        bool Has(string match) => rules.Contains(match, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Services_work_with_legacy_iptables()
    {
        var legacy = new IptablesCommandRunner(_node, IptablesPrograms.Legacy);
        await WriteServiceAsync(legacy, await KernelFeatures.DetectAsync(_options, legacy, Log, default));
        Assert.Contains("10.244.1.5:80", await _node.RequireAsync("iptables-legacy-save", [], null, default), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_proxy_that_cannot_write_rules_says_why_until_it_can()
    {
        await using var client = NewClient();
        await using var healthChecks = new HealthCheckPorts(TimeProvider.System);
        var loop = new ProxyLoop(_options, "n1", client.Server, Informers(client), this, healthChecks, new(new MetricRegistry()),
            new EventRecorder(client, "proxy", "n1", TimeProvider.System, Log), TimeProvider.System, Log);
        using var policies = new PolicyLoop(_options, Informers(client), this, TimeProvider.System, Log);

        _missing = "iptables-restore";
        await Assert.ThrowsAsync<CommandException>(() => loop.SyncRulesAsync(default));
        await Assert.ThrowsAsync<CommandException>(() => policies.SyncAsync(default));
        Assert.All([loop.Problem, policies.Problem],
            problem => Assert.EndsWith("line 2: iptables-restore is not supported", problem, StringComparison.Ordinal));

        _missing = "nothing";
        await loop.SyncRulesAsync(default);
        await policies.SyncAsync(default);
        Assert.Null(loop.Problem ?? policies.Problem);
    }

    public Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken) =>
        $"{program} {string.Join(' ', arguments)} {input}".Contains(_missing, StringComparison.Ordinal)
            ? Task.FromResult(new CommandResult(4, "", $"line 2:\n {_missing} is not supported\n"))
            : _node.RunAsync(program, arguments, input, cancellationToken);

    private static KubeClient NewClient() => KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://127.0.0.1:1") });

    private static InformerFactory Informers(KubeClient client) => new(client, NullLoggerFactory.Instance, TimeProvider.System);

    private Task<int> WriteServiceAsync(ICommandRunner commands, KernelFeatures features)
    {
        var service = new Service
        {
            Metadata = new() { Namespace = "shop", Name = "web" },
            Spec = new()
            {
                ClusterIP = "10.96.0.7",
                ClusterIPs = ["10.96.0.7"],
                SessionAffinity = "ClientIP",
                Ports = [new() { Port = 80, Protocol = "TCP" }],
            },
        };
        var labels = new Dictionary<string, string> { ["kubernetes.io/service-name"] = "web" };
        var table = new ServiceTable(IpFamily.V4, "n1", null, 1000) { HasSessionAffinity = features.HasSessionAffinity };
        var ports = table.Build([service], [new()
        {
            Metadata = new() { Namespace = "shop", Name = "web-1", Labels = labels },
            AddressType = "IPv4",
            Ports = [new() { Port = 80, Protocol = "TCP" }],
            Endpoints = [new() { Addresses = ["10.244.1.5"] }],
        }]);
        return new FamilyRules(_options.ClusterCidr, usesNftables: false, commands).ApplyAsync(ports, [], 10256, rules =>
        {
            if (features.HasConnectionLimits)
                new ApiConnections("n1", commands, null!).AddTo(rules, ["10.244.1.0/24"], [IPEndPoint.Parse("192.0.2.1:6443")], false);
        }, default);
    }
}
