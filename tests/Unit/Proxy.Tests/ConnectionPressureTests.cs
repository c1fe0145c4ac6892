using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.PodNetwork;

namespace MiniKube.Proxy.Tests;

public sealed class ConnectionPressureTests : IAsyncLifetime
{
    private const string Bystander = "10.244.1.9";
    private readonly TestNode _node = new();

    public Task InitializeAsync() => _node.CreateAsync();

    public Task DisposeAsync() => _node.RemoveAsync();

    [Theory]
    [InlineData("10.244.1.2", Bystander, true)]
    [InlineData("192.0.2.1", Bystander, false)]
    [InlineData("fd00::2", "fd00::3", true)]
    public async Task The_largest_client_loses_its_entries_and_is_throttled_if_it_is_a_pod(string client, string server, bool isPod)
    {
        await new NftablesSync(_node, PodPacketRules.Table).ApplyAsync(PodPacketRules.Build(), default);
        await ConnectAsync(client, server, count: 8);
        await ConnectAsync(Bystander, "192.0.2.2", count: 2);
        var checks = 0;
        IPNetwork[] pods = [IPNetwork.Parse("10.244.0.0/16"), IPNetwork.Parse("fd00::/56")];
        var pressure = new ConnectionPressure(pods, _node, TimeProvider.System, NullLogger.Instance)
        {
            Usage = () => checks++ == 0 ? 0.9 : 0,
        };
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        var running = pressure.RunAsync(stop.Token);
        while (await PrintsAsync("conntrack", "-L", client) || await PrintsAsync("nft", "list ruleset", client) != isPod)
            await Task.Delay(100, stop.Token);

        Assert.True(await PrintsAsync("conntrack", "-L", Bystander));
        Assert.False(await PrintsAsync("nft", "list ruleset", Bystander));
        await stop.CancelAsync();
        await running;
    }

    private async Task ConnectAsync(string client, string server, int count)
    {
        for (var port = 1; port <= count; port++)
            await _node.RequireAsync("conntrack", $"-I -p udp -t 600 -s {client} -d {server} --sport {port} --dport 53".Split(' '), null,
                default);
    }

    private async Task<bool> PrintsAsync(string program, string argument, string text) =>
        (await _node.RequireAsync(program, [argument], null, default)).Contains(text, StringComparison.Ordinal);
}
