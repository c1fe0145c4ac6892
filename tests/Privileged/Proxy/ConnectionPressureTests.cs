using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Protections;

namespace MiniKube.Proxy.Tests;

public sealed class ConnectionPressureTests : IAsyncLifetime
{
    private const string Bystander = "10.244.1.9";
    private static readonly IPNetwork[] Networks = [IPNetwork.Parse("10.244.0.0/16"), IPNetwork.Parse("fd00::/56")];
    private readonly TestNode _node = new();
    private int _port;

    public async ValueTask InitializeAsync() => await _node.CreateAsync();

    public async ValueTask DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData("10.244.1.2", Bystander, true)]
    [InlineData("192.0.2.1", Bystander, false)]
    [InlineData("fd00::2", "fd00::3", true)]
    public async Task The_largest_client_loses_its_entries_and_is_throttled_if_it_is_a_pod(string client, string server, bool isPod)
    {
        await ConnectAsync(client, server, count: 8);
        await ConnectAsync(Bystander, "192.0.2.2", count: 2);

        await RelieveAsync([], (900, 1000),
            async () => !await PrintsAsync("conntrack", "-L", client) && await PrintsAsync("nft", "list ruleset", client) == isPod);

        Assert.True(await PrintsAsync("conntrack", "-L", Bystander));
        Assert.False(await PrintsAsync("nft", "list ruleset", Bystander));
    }

    [Theory]
    [InlineData("10.244.1.", "192.0.2.", true)]
    [InlineData("10.244.1.", "192.0.2.", false)]
    [InlineData("fd00::", "2001:db8::", false)]
    public async Task Many_small_pods_of_a_namespace_lose_entries_or_source_ports_before_a_busy_pod(string net, string outside, bool isFull)
    {
        const string Throttled = $"list set {PodPacketRules.Table} throttled-links";
        LocalPod[] pods = [.. Enumerable.Range(1, 5).Select(i => new LocalPod($"{i}", i == 1 ? "busy" : "many", $"veth{i}", [net + i]))];
        foreach (var (pod, count) in new[] { (1, 5), (2, 4), (3, 4), (4, 3), (5, 3) })
            await ConnectAsync(net + pod, outside + "8", count, node: outside + "1");
        await ConnectAsync(net + "2", outside + "9", count: 1);

        await RelieveAsync(pods, isFull ? (900, 1000) : (64_000, 1_000_000),
            async () => !await PrintsAsync("conntrack", "-L", net + "3") && await PrintsAsync("nft", Throttled, "veth4"));

        Assert.True(await PrintsAsync("conntrack", "-L", net + "1"));
        Assert.False(await PrintsAsync("nft", Throttled, "veth1"));
        Assert.Equal(!isFull, await PrintsAsync("conntrack", "-L", outside + "9"));
    }

    [Fact]
    public async Task A_small_pod_of_the_largest_namespace_is_spared_while_another_namespace_has_more_left()
    {
        const string Net = "10.244.1.";
        LocalPod[] pods = [.. "aabcd".Select((name, i) => new LocalPod($"{i}", $"{name}", $"veth{i}", [Net + i]))];
        foreach (var (pod, count) in new[] { (0, 6), (1, 1), (2, 5), (3, 4), (4, 3) }) await ConnectAsync(Net + pod, "192.0.2.2", count);

        await RelieveAsync(pods, (900, 1000), () => PrintsAsync("nft", "list ruleset", Net + "2"));

        Assert.False(await PrintsAsync("nft", "list ruleset", Net + "1"));
        Assert.True(await PrintsAsync("conntrack", "-L", Net + "1"));
    }

    [Fact]
    public void A_line_that_is_cut_off_is_never_misread()
    {
        const string Line = "udp 17 29 src=10.244.1.2 dst=10.96.0.10 sport=1 dport=53 src=10.244.2.30 dst=10.244.1.2 sport=53 dport=1";

        var entries = Enumerable.Range(0, Line.Length + 1).Select(n => TrackedConnection.Parse(Line[..n])).OfType<TrackedConnection>();

        Assert.Equal(["10.244.1.2 10.244.2.30"], entries.Select(e => $"{e.Client} {e.Server}").Distinct());
    }

    [Fact]
    public async Task Checks_continue_after_an_error()
    {
        var (checks, checkedAgain) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var pressure = new ConnectionPressure(Networks, () => [], _node, TimeProvider.System, NullLogger.Instance)
        {
            Usage = () =>
            {
                if (++checks == 2) checkedAgain.SetResult();
                throw new IOException();
            },
        };
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        var running = pressure.RunAsync(stop.Token);
        await Task.WhenAny(running, checkedAgain.Task);
        await stop.CancelAsync();

        await running;
        Assert.True(checkedAgain.Task.IsCompleted);
    }

    private async Task RelieveAsync(LocalPod[] pods, (double, double) usage, Func<Task<bool>> isDone)
    {
        await new NftablesSync(_node, PodPacketRules.Table).ApplyAsync(PodPacketRules.Build(Networks, pods), default);
        var checks = 0;
        var pressure = new ConnectionPressure(Networks, () => pods, _node, TimeProvider.System, NullLogger.Instance)
        {
            Usage = () => checks++ == 0 ? usage : default,
        };
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var running = pressure.RunAsync(stop.Token);
        while (!await isDone()) await Task.Delay(100, stop.Token);
        await stop.CancelAsync();
        await running;
    }

    /// <param name="node">The address that the client is masqueraded as.</param>
    private async Task ConnectAsync(string client, string server, int count, string? node = null)
    {
        for (var i = 0; i < count; i++)
        {
            var entry = $"-I -p udp -t 600 -s {client} -d {server} --sport {++_port} --dport 53 "
                + $"-r {server} -q {node ?? client} --reply-port-src 53 --reply-port-dst {_port}";
            await _node.RequireAsync("conntrack", entry.Split(' '), null, default);
        }
    }

    private async Task<bool> PrintsAsync(string program, string argument, string text) =>
        (await _node.RequireAsync(program, [argument], null, default)).Contains(text, StringComparison.Ordinal);
}
