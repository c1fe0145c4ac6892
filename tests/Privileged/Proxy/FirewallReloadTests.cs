using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Fakes;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Hosting;
using MiniKube.Node.Proxy;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Protections;

namespace MiniKube.Proxy.Tests;

/// <summary>Sends datagrams between two pods, one of which has a policy that allows only port 80. The proxy's clock stands still, so
/// it repairs nothing until a test lets it.</summary>
public sealed class FirewallReloadTests : IAsyncLifetime
{
    private const string V4 = "10.244.1.";
    private const string V6 = "fd00::";
    private const byte Allowed = 80;
    private const byte Denied = 22;

    private const string Objects = """
        {kind: Node, metadata: {name: node-1}, spec: {podCIDR: 10.244.1.0/24, podCIDRs: [10.244.1.0/24]}}
        ---
        {kind: Pod, metadata: {name: client}, spec: {nodeName: node-1}, status: {phase: Running, podIP: 10.244.1.2}}
        ---
        {kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {nodeName: node-1}, status: {phase: Running, podIP: 10.244.1.9}}
        ---
        kind: NetworkPolicy
        metadata: {name: web}
        spec: {podSelector: {matchLabels: {app: web}}, policyTypes: [Ingress], ingress: [{ports: [{protocol: UDP, port: 80}]}]}
        """;

    private static readonly ProxyOptions Options = new() { HostnameOverride = "node-1" };

    private readonly TestNode _node = new();
    private readonly TestNode _client = new();
    private readonly TestNode _web = new();
    private readonly InMemoryApi _api = new();
    private readonly FakeTimeProvider _time = new();
    private CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private PolicyLoop? _loop;
    private IptablesPrograms _programs = IptablesPrograms.Default;

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_node.CreateAsync(), _client.CreateAsync(), _web.CreateAsync());
        await _node.ConnectPodAsync(_client, 2, V4, V6);
        await _node.ConnectPodAsync(_web, 9, V4, V6);
        await RunAsync("""
            echo 1 > /proc/sys/net/ipv4/ip_forward
            for link in all veth2; do echo 0 > /proc/sys/net/ipv4/conf/$link/rp_filter; done
            ip neighbor add 10.244.1.9 lladdr 02:00:00:00:00:09 dev veth9
            """);
        await _web.RequireAsync("nft", ["-f", "-"], """
            add table netdev test
            add counter netdev test received
            add chain netdev test ingress { type filter hook ingress device eth0 priority 0; }
            add rule netdev test ingress meta l4proto udp counter name received drop
            """, CancellationToken.None);
        await _api.ApplyAsync(Objects);
    }

    public async ValueTask DisposeAsync()
    {
        await StopProxyAsync();
        await Task.WhenAll(_node.RemoveAsync(), _client.RemoveAsync(), _web.RemoveAsync());
        _stop.Dispose();
        _loop?.Dispose();
        _api.Dispose();
    }

    [Theory]
    [InlineData("nft flush ruleset", false)]
    [InlineData("iptables -t mangle -F", false)]
    [InlineData("iptables -t mangle -F FORWARD", false)]
    [InlineData("iptables-legacy -t mangle -F", true)]
    public async Task A_flush_opens_no_pod_and_is_repaired(string flush, bool isLegacy)
    {
        _programs = isLegacy ? IptablesPrograms.Legacy : IptablesPrograms.Default;
        await StartProxyAsync();
        Assert.True(await ArrivesAsync(Allowed));

        await RunAsync(flush);
        Assert.False(await ArrivesAsync(Denied));

        await UntilAsync(() =>
        {
            _time.Advance(Options.IptablesSyncPeriod);
            return ArrivesAsync(Allowed);
        });
        Assert.False(await ArrivesAsync(Denied));
    }

    [Fact]
    public async Task A_flush_does_not_let_a_pod_use_the_address_of_another()
    {
        await RunAsync($"ip link add other up type veth peer name unused; ip route add {V4}3 dev other");
        await StartProxyAsync();

        await RunAsync("iptables -t raw -F");

        Assert.False(await ArrivesAsync(Allowed, sender: V4 + "3"));
        Assert.True(await ArrivesAsync(Allowed));
    }

    [Fact]
    public async Task The_probe_of_the_doctor_passes()
    {
        await RunAsync($"ip link set veth2 down; ip link set veth2 name vethmkprobe up; ip route replace {V4}2 dev vethmkprobe");
        await StartProxyAsync();

        await RunAsync("iptables -t mangle -I FORWARD -i vethmkprobe -j ACCEPT");

        await UntilAsync(() => ArrivesAsync(Denied));
    }

    [Fact]
    public async Task Policies_hold_across_a_restart_even_without_the_API_server()
    {
        await StartProxyAsync();

        await StopProxyAsync();
        Assert.True(await ArrivesAsync(Allowed));
        Assert.False(await ArrivesAsync(Denied));

        _api.Unlistable = "networkpolicies";
        await LaunchProxyAsync();
        Assert.True(await ArrivesAsync(Allowed));
        await RunAsync("nft flush ruleset");
        Assert.False(await ArrivesAsync(Denied));
    }

    [Fact]
    public async Task After_a_reboot_pods_are_closed_until_the_policies_are_known()
    {
        _api.Unlistable = "networkpolicies";
        await LaunchProxyAsync();
        Assert.False(await ArrivesAsync(Denied));

        await _api.DeleteAsync("NetworkPolicy", "default", "web");
        _api.Unlistable = null;
        await UntilAsync(() => ArrivesAsync(Denied));
    }

    [Fact]
    public async Task Without_policies_a_flush_closes_nothing()
    {
        await StartProxyAsync();
        await _api.DeleteAsync("NetworkPolicy", "default", "web");
        await UntilAsync(() => ArrivesAsync(Denied));

        await RunAsync("nft flush ruleset");

        Assert.True(await ArrivesAsync(Denied));
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        while (!await condition())
        {
            await Task.Delay(50, limit.Token);
        }
    }

    private Task<string> RunAsync(string script) => _node.RequireAsync("sh", ["-ec", script], null, CancellationToken.None);

    private async Task StartProxyAsync()
    {
        await LaunchProxyAsync();
        await UntilAsync(() => Task.FromResult(_loop?.LastSynced is not null));
    }

    /// <summary>Waits only for what does not need the API server.</summary>
    private Task LaunchProxyAsync()
    {
        _stop.Dispose();
        _stop = new CancellationTokenSource();
        _running = RunProxyAsync(_stop.Token);
        return UntilAsync(async () => (await RunAsync("nft list tables")).Contains("mk-policy-guard", StringComparison.Ordinal));
    }

    private async Task StopProxyAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private async Task RunProxyAsync(CancellationToken cancellationToken)
    {
        var commands = new IptablesCommandRunner(_node, _programs);
        await using var client = _api.Client("kube-proxy");
        await using var guard = new PolicyGuard(Options.Families, commands, _node.StartProgram, NullLogger.Instance);
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System);
        using var loop = new PolicyLoop(Options, informers, commands, _time, NullLogger.Instance) { Guard = guard };
        _loop = loop;
        await Task.WhenAll(informers.RunAsync(cancellationToken), loop.RunAsync(cancellationToken));
    }

    private async Task<bool> ArrivesAsync(byte port, string sender = V4 + "2")
    {
        using var socket = await _client.OpenRawSocketAsync(AddressFamily.InterNetwork);
        var datagram = PodPacketTests.Packet(sender, V4 + "9", (byte)ProtocolType.Udp, [0, 1, 0, port, 0, 8, 0, 0]);
        await socket.SendToAsync(datagram, IPEndPoint.Parse(V4 + "9"), CancellationToken.None);
        var counters = await _web.RequireAsync("nft", ["reset counters"], null, CancellationToken.None);
        return counters.Contains("packets 1 ", StringComparison.Ordinal);
    }
}
