using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.LoadBalancers;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

/// <summary>The announcements of node-1, as seen by a client that has the MAC address of another node for a load balancer.</summary>
public sealed class AnnouncementTrafficTests : IAsyncLifetime, ILogger
{
    private const string BalancerIp = "10.89.0.64", NodeMac = "02:00:00:00:00:01", OtherMac = "02:00:00:00:00:02";
    private readonly TestNode _node = new(), _client = new();
    private readonly List<string> _logged = [];

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_node.CreateAsync(), _client.CreateAsync());
        await _node.RequireAsync("ip", ["-batch", "-"], $"""
            link add eth0 address {NodeMac} up type veth peer name eth0 netns {_client.Name}
            address add 10.89.0.11/24 dev eth0
            """, default);
        await _client.RequireAsync("ip", ["-batch", "-"], """
            link set eth0 up
            address add 10.89.0.1/24 dev eth0
            """, default);
        await new LoopbackAddresses(_node).ApplyAsync([BalancerIp], default);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_node.RemoveAsync(), _client.RemoveAsync());

    /// <summary>A state is the policy, followed by the numbers of the nodes that have pods. Null is the start of the proxy.</summary>
    [Theory]
    [InlineData("Local 2", "Local 1", true)]
    [InlineData("Local 1 2", "Local 1", true)]
    [InlineData("Local 1 2 3", "Local 1 3", true)]
    [InlineData("Local", "Local 1", true)]
    [InlineData("Cluster 1", "Local 1", true)]
    [InlineData(null, "Local 1", true)]
    [InlineData(null, "Local 1 2", false)]
    [InlineData(null, "Cluster 1", false)]
    [InlineData("Local 2", "Local 1 2", false)]
    [InlineData("Local 1", "Local 1 1", false)]
    [InlineData("Local 0 1 2", "Local 0 1", false)]
    [InlineData("Local 1", "Local 2", false)]
    [InlineData("Local 2", "Cluster 1", false)]
    public async Task Clients_are_moved_only_if_their_node_may_have_stopped_answering(string? before, string after, bool isMoved)
    {
        var announcer = new AddressAnnouncer("node-1", this);
        if (before is not null) await AnnounceAsync(announcer, before);
        await _client.RequireAsync("ip", ["neighbor", "replace", BalancerIp, "lladdr", OtherMac, "dev", "eth0", "nud", "reachable"], null,
            default);

        await AnnounceAsync(announcer, after);

        var entry = await _client.RequireAsync("ip", ["neighbor", "show", BalancerIp], null, default);
        Assert.Empty(_logged);
        Assert.Contains(isMoved ? NodeMac : OtherMac, entry, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_is_only_logged()
    {
        await _node.RequireAsync("ip", ["link", "set", "eth0", "down"], null, default);
        await AnnounceAsync(new AddressAnnouncer("node-1", this), "Local 1");
        Assert.StartsWith("Could not announce", Assert.Single(_logged), StringComparison.Ordinal);
    }

    /// <summary>The kernel delivers a frame to the other end of the link while it is being sent.</summary>
    private Task<bool> AnnounceAsync(AddressAnnouncer announcer, string state)
    {
        var words = state.Split(' ');
        var ports = Ports([Balancer("web", BalancerIp, new() { ExternalTrafficPolicy = words[0] })],
            Slice("web", [.. words.Skip(1).Select((node, i) => Ready($"10.244.{node}.{i + 2}", $"node-{node}"))]));
        return _node.CallAsync(() =>
        {
            announcer.Announce(ports, AnsweredAddresses.Of(ports, [IPNetwork.Parse(BalancerIp + "/26")]));
            return true;
        });
    }

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _logged.Add(formatter(state, exception));

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;
}
