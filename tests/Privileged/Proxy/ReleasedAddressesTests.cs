using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Protections;
using static MiniKube.Proxy.Tests.PolicyRulesTests;

namespace MiniKube.Proxy.Tests;

/// <summary>Against the connection tracking table of a network namespace.</summary>
public sealed class ReleasedAddressesTests : IAsyncLifetime, ICommandRunner
{
    private const string Udp = "udp", Tcp = "tcp --state ESTABLISHED", Sctp = "sctp --state ESTABLISHED --orig-vtag 1 --reply-vtag 2";
    private const string Client = "10.244.1.2", Server = "10.244.2.5";
    private readonly TestNode _node = new();
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(2));
    private readonly ConcurrentQueue<string> _commands = new();
    private readonly ReleasedAddresses _released;
    private Task _running = Task.CompletedTask;
    private bool _searchFails;

    public ReleasedAddressesTests() =>
        _released = new ReleasedAddresses("node-1", this, TimeProvider.System, NullLogger.Instance) { MultiTenant = true };

    public async ValueTask InitializeAsync()
    {
        await _node.CreateAsync();
        _running = _released.RunAsync(_stop.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _node.RemoveAsync();
        _stop.Dispose();
    }

    [Theory]
    [InlineData("10.244.1.", "node-1", Udp)]
    [InlineData("10.244.2.", "node-2", Udp)]
    [InlineData("10.244.2.", "node-2", Sctp)]
    [InlineData("fd00:2::", "node-2", Udp)]
    public async Task The_flows_from_and_to_a_released_address_are_forgotten(string net, string node, string protocol)
    {
        var (ended, other, peer, service) = (net + "5", net + "55", net + "7", net + "8");
        var staying = Pod("other", other, node: node);
        await StartAsync(Pod("ended", ended, node: node), staying);
        await TrackAsync(protocol, ended, peer);
        await TrackAsync(protocol, peer, ended, service);
        await TrackAsync(protocol, peer, other);

        _released.Update([staying], hasPolicies: true);

        Assert.Contains($"src={other} ", await UntilGoneAsync($"src={ended} "), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pods_of_other_nodes_cost_nothing_without_policies_and_share_one_search_later()
    {
        PolicyPod[] pods = [.. Enumerable.Range(2, 100).Select(i => Pod($"p{i}", $"10.244.2.{i}", node: "node-2"))];
        await StartAsync(pods);
        await TrackAsync(Udp, Client, Server);
        await TrackAsync(Tcp, Client, Server);
        await TrackAsync(Tcp, Client, "10.244.2.6");

        for (var left = pods.Length - 1; left >= 0; left--) _released.Update(pods[..left], hasPolicies: false);
        await TrackAsync(Udp, Client, "10.244.2.7");
        Assert.Empty(_commands);
        _released.Update([], hasPolicies: true);

        Assert.Equal(2, (await UntilGoneAsync("udp")).Count('\n'));
        Assert.Equal(3, _commands.Count); // the search and two deletions
    }

    [Fact]
    public async Task Without_tenants_the_first_policy_breaks_no_session()
    {
        var released = new ReleasedAddresses("node-1", this, TimeProvider.System, NullLogger.Instance);
        _running = Task.WhenAll(_running, released.RunAsync(_stop.Token));
        var (successor, ending) = (Pod("second", Server, node: "node-2"), Pod("ending", "10.244.2.6", node: "node-2"));
        released.Update([Pod("first", Server, node: "node-2")], hasPolicies: false);
        released.Update([successor], hasPolicies: false);
        await TrackAsync(Udp, Client, Server);
        await TrackAsync(Udp, Client, "10.244.2.6");

        released.Update([successor, ending], hasPolicies: true);
        released.Update([successor], hasPolicies: true);

        Assert.Contains(Server, await UntilGoneAsync("10.244.2.6"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Flows_are_forgotten_even_if_the_search_fails()
    {
        await StartAsync(Pod("ended", Server, node: "node-2"));
        await TrackAsync(Udp, Client, Server);
        _searchFails = true;

        _released.Update([], hasPolicies: true);

        Assert.Empty(await UntilGoneAsync(Server));
    }

    [Fact]
    public async Task Too_many_waiting_addresses_are_not_kept()
    {
        await StartAsync([.. Enumerable.Range(1, 10_001).Select(i => Pod($"p{i}", $"fd00:2::{i:x}", node: "node-2"))]);
        await TrackAsync(Udp, Client, Server);

        _released.Update([], hasPolicies: false);
        _released.Update([], hasPolicies: true);

        Assert.Empty(await UntilGoneAsync(Server));
    }

    Task<CommandResult> ICommandRunner.RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken)
    {
        _commands.Enqueue(string.Join(' ', arguments));
        return _searchFails && input is not null
            ? _node.RunAsync("env", ["PATH=/nowhere", "/bin/sh", .. arguments], input, cancellationToken)
            : _node.RunAsync(program, arguments, input, cancellationToken);
    }

    /// <summary>The first policy makes the node forget earlier flows. Those of SCTP over IPv6 are the last.</summary>
    private async Task StartAsync(params PolicyPod[] pods)
    {
        await TrackAsync(Udp, Client, Server);
        await TrackAsync(Sctp, "fd00:1::2", "fd00:2::5");
        _released.Update(pods, hasPolicies: true);
        await UntilGoneAsync("src=");
        _commands.Clear();
    }

    private async Task TrackAsync(string protocol, string client, string server, string? service = null)
    {
        var entry = $"-I -p {protocol} -t 600 -s {client} -d {service ?? server} --sport 1 --dport 2 "
            + $"-r {server} -q {client} --reply-port-src 2 --reply-port-dst 1";
        await _node.RequireAsync("conntrack", entry.Split(' '), null, default);
    }

    /// <returns>The flows that are left.</returns>
    private async Task<string> UntilGoneAsync(string text)
    {
        while (true)
        {
            var flows = await _node.RequireAsync("conntrack", ["-L"], null, _stop.Token);
            if (!flows.Contains(text, StringComparison.Ordinal)) return flows;
            await Task.Delay(50, _stop.Token);
        }
    }
}
