using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Protections;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>The Services of one tenant do not hold up those of others.</summary>
public sealed class ChangeBatchesTests
{
    private readonly ChangeBatches _batches = new();

    [Theory]
    [InlineData(false, null)]
    [InlineData(false, 60)]
    [InlineData(true, null)]
    [InlineData(true, 60)]
    public async Task A_small_change_is_in_the_first_of_the_small_writes_of_a_large_one(bool usesNftables, int? affinity)
    {
        var kernel = new Scripts();
        var rules = new FamilyRules(ClusterCidr, usesNftables, kernel) { Batches = new() };
        await rules.ApplyAsync([], [], 40000, _ => { }, default);
        ServicePortState[] wanted =
            [.. Of("a", "large", 150, 10).Select(p => p with { AffinitySeconds = affinity }), .. Of("b", "small", 1, 1, "10.96.0.77")];
        List<string> writes = [];
        do
        {
            kernel.Text = "";
            await rules.ApplyAsync(wanted, [], 40000, _ => { }, default);
            writes.Add(kernel.Text);
        }
        while (rules.IsBehind);
        Assert.Contains("10.96.0.77", writes[0], StringComparison.Ordinal);
        Assert.All(writes, text => Assert.InRange(text.Count(c => c == '\n'), 1, 4 * ChangeBatches.Size));
        Assert.Equal(wanted, rules.Written);
    }

    [Fact]
    public void Neither_many_Services_nor_one_in_the_same_namespace_go_first()
    {
        ServicePortState[] small = [.. Of("b", "small", 1, 3), .. Of("c", "small", 1, 3)];
        ServicePortState[] large = [.. Enumerable.Range(0, 500).SelectMany(i => Of("a", $"s{i}", 1, 1)), .. Of("b", "large", 500, 1)];
        var written = _batches.Next([], large);
        Assert.Empty(small.Except(_batches.Next(written, [.. large, .. small])));
        Assert.True(_batches.HasMore);
    }

    [Fact]
    public void Every_port_of_a_Service_that_keeps_changing_is_reached()
    {
        IReadOnlyList<ServicePortState> written = [];
        for (var round = 1; round <= 4; round++) written = _batches.Next(written, Of("a", "large", 400, round));
        Assert.Equal(400, written.Count);
    }

    [Fact]
    public void A_Service_that_is_being_removed_does_not_get_the_traffic_of_the_next_owner_of_its_address()
    {
        var heir = Of("b", "heir", 1, 1)[0] with { Port = 400 };
        var written = _batches.Next(Of("a", "large", 400, 10), [heir]);
        Assert.True(_batches.HasMore);
        Assert.Equal([heir], written.Where(p => p.Port == 400));
    }

    [Fact]
    public void A_change_that_leaves_the_rules_as_they_are_takes_no_turn()
    {
        var written = Of("a", "large", 400, 10);
        Assert.Equal(written, _batches.Next(written, Of("a", "large", 400, 10)));
        Assert.False(_batches.HasMore);
    }

    [Fact]
    public void The_largest_Services_of_a_namespace_beyond_the_limit_are_refused_with_one_event()
    {
        var (large, small) = (Service("large", new ServiceSpec()), Service("small", new ServiceSpec()));
        var other = large with { Metadata = new ObjectMeta { Namespace = "other", Name = "large" } };
        var table = new ServiceTable(IpFamily.V4, "node-1", namespaceLimit: 12);
        var ports = table.Build([large, small, other], [Slice("large", Ready("10.244.1.2"), Ready("10.244.1.3"), Ready("10.244.1.4"))]);
        Assert.Equal(["default/small:http", "other/large:http"], ports.Select(p => p.Name.ToString()));

        var events = new Events();
        var refused = new RefusedServices(12, events, NullLogger.Instance);
        refused.Report(table.TooLarge);
        refused.Report(table.TooLarge);
        Assert.Equal(["default/large TooManyEndpoints"], events);
    }

    private static ServicePortState[] Of(string ns, string name, int ports, int endpoints, string clusterIP = "10.96.0.10") =>
        [.. Enumerable.Range(1, ports).Select(port => new ServicePortState
        {
            Name = new ServicePortName(ns, name, $"p{port:D4}", "tcp"),
            ClusterIP = clusterIP,
            Port = port,
            Endpoints = [.. Enumerable.Range(2, endpoints).Select(i => new EndpointInfo($"10.244.1.{i}", port, false, true, true, false))],
        })];

    private sealed class Scripts : ICommandRunner
    {
        public string Text { get; set; } = "";

        public Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
            CancellationToken cancellationToken)
        {
            Text += input;
            return Task.FromResult(new CommandResult(0, "", ""));
        }
    }

    private sealed class Events : List<string>, IEventRecorder
    {
        public void Event(IKubeObject about, string type, string reason, string message) => Add($"{about.Key} {reason}");
    }
}
