using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Protections;

namespace MiniKube.Proxy.Tests;

/// <summary>Sends packets from three pods. Every limit is replaced by ten packets a day, so that the results do not depend on time.
/// </summary>
public sealed partial class NamespaceLimitsTests : IAsyncLifetime, ICommandRunner, ILogger, IEventRecorder
{
    private const string V4 = "10.244.1.", V6 = "fd00::";
    private readonly TestNode _node = new();
    private readonly TestNode[] _pods = [new(), new(), new()];
    private readonly DirectoryInfo _results = Directory.CreateTempSubdirectory("mk-proxy-test-");
    private readonly List<string> _log = [];
    private readonly List<(string Namespace, string Message)> _events = [];

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_pods.Append(_node).Select(n => n.CreateAsync()));
        for (var i = 1; i <= _pods.Length; i++) await ConnectAsync(i, i == 3 ? "other" : "1-many");
        await _node.RequireAsync("sh", ["-ec", $"""
            echo 1 | tee /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding
            ip route add {V4}9 dev veth3
            ip route add {V6}9 dev veth3
            """], null, default);
    }

    public ValueTask DisposeAsync()
    {
        _results.Delete(recursive: true);
        return new ValueTask(Task.WhenAll(_pods.Append(_node).Select(n => n.RemoveAsync())));
    }

    [Theory]
    [InlineData(V4, "dns")]
    [InlineData(V6, "dns")]
    [InlineData(V4, "fragments")]
    [InlineData(V6, "fragments")]
    [InlineData(V4, "connections")]
    [InlineData(V6, "connections")]
    public async Task The_pods_of_a_namespace_share_a_limit_until_their_links_are_gone(string net, string kind)
    {
        using var addresses = new PodAddresses(_results.FullName);
        var options = new ProxyOptions { ClusterCidr = $"{V4}0/24,{V6}/64", MultiTenant = true };
        var loop = new PodPacketLoop(options, addresses, this, TimeProvider.System, this) { Events = this };
        await loop.SyncAsync(default);
        if (kind == "connections")
            await _node.RequireAsync("nft", ["-f", "-"], string.Concat(loop.Pods.Select(PodPacketRules.ThrottleWithNamespace)), default);

        for (var pod = 1; pod <= _pods.Length; pod++) await SendAsync(net, pod, kind, count: 8);
        await loop.SyncAsync(default);
        await _node.RequireAsync("ip", ["-batch", "-"], "link del veth1\nlink del veth2\n", default);
        await loop.SyncAsync(default);

        Assert.Equal(NamespaceLimits.Of(kind).Explain($"Namespace 1-many exceeded its rate limit for {kind}: 6 packets dropped"),
            Assert.Single(_log));
        Assert.Equal(("1-many", NamespaceLimits.Of(kind).Explain("Its pods send too many packets")), Assert.Single(_events));
        Assert.DoesNotContain("1-many", await _node.RequireAsync("nft", ["list ruleset"], null, default), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_DNS_rate_can_be_raised()
    {
        using var addresses = new PodAddresses(_results.FullName);
        var options = new ProxyOptions { NamespaceDnsRate = 1_000_000 };

        await new PodPacketLoop(options, addresses, _node, TimeProvider.System, this).SyncAsync(default);

        Assert.Contains("over 1000000/second", await _node.RequireAsync("nft", ["list ruleset"], null, default), StringComparison.Ordinal);
    }

    private async Task SendAsync(string net, int pod, string kind, int count)
    {
        const byte udp = 17, fragment = 44;
        var (from, to) = (net + pod, net + "9");
        var packet = kind != "fragments" ? PodPacketTests.Packet(from, to, udp, [0, 1, 0, (byte)(kind == "dns" ? 53 : 80), 0, 8, 0, 0])
            : net == V4 ? PodPacketTests.Packet(from, to, udp, new byte[8], flags: 0x20)
            : PodPacketTests.Packet(from, to, fragment, [udp, 0, 0, 1, .. new byte[12]]);
        var receiver = new IPEndPoint(IPAddress.Parse(to), 0);
        using var socket = await _pods[pod - 1].OpenRawSocketAsync(receiver.AddressFamily);
        for (var i = 0; i < count; i++) await socket.SendToAsync(packet, receiver);
    }

    private async Task ConnectAsync(int pod, string ns)
    {
        await _node.ConnectPodAsync(_pods[pod - 1], pod, V4, V6);
        await File.WriteAllTextAsync(Path.Combine(_results.FullName, $"{pod}"), $$$"""
            {"cniArgs": [["K8S_POD_UID", "{{{pod}}}"], ["K8S_POD_NAMESPACE", "{{{ns}}}"]],
             "result": {"interfaces": [{"name": "veth{{{pod}}}"}, {"name": "eth0", "sandbox": "/netns"}],
                        "ips": [{"address": "{{{V4}}}{{{pod}}}/24"}]}}
            """);
    }

    Task<CommandResult> ICommandRunner.RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken) =>
        _node.RunAsync(program, arguments, Rate().Replace(input ?? "", "10/day burst 10"), cancellationToken);

    void ILogger.Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
        _log.Add(formatter(state, exception));

    void IEventRecorder.Event(IKubeObject about, string type, string reason, string message) => _events.Add((about.Namespace, message));

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    IDisposable? ILogger.BeginScope<T>(T state) => null;

    [GeneratedRegex(@"\d+/second burst \d+")]
    private static partial Regex Rate();
}
