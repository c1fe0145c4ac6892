using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Node.Proxy.LoadBalancers;
using MiniKube.Proxy.Tests.PodNetwork;

namespace MiniKube.Proxy.Tests.LoadBalancers;

/// <summary>Machines on a real link. The tests make the checks and the ticks.</summary>
public sealed class ApiAddressTests : IAsyncLifetime
{
    private const string Address = "192.0.2.10";
    private readonly TwoSubnets _network = new();
    private readonly string _file = Path.GetTempFileName();
    private HealthServer _servers = null!;
    private volatile string _notReady = "/two";

    public async ValueTask InitializeAsync()
    {
        await _network.CreateAsync();
        await File.WriteAllTextAsync(_file, Address);
        _servers = await HealthServer.StartAsync(new HealthServerOptions { Port = 0, Tls = false }, http =>
        {
            http.Response.StatusCode = http.Request.Path == _notReady ? 500 : 200;
            return Task.Delay(TimeSpan.FromSeconds(http.Request.Path == "/slow" ? 3.5 : 0), http.RequestAborted);
        }, NullLoggerFactory.Instance, default);
    }

    public async ValueTask DisposeAsync()
    {
        File.Delete(_file);
        await _servers.DisposeAsync();
        await _network.RemoveAsync();
    }

    [Fact]
    public async Task The_address_follows_the_ready_server_and_the_setting()
    {
        var (one, two) = (await _network.AddHostAsync(1, "192.0.2.11"), await _network.AddHostAsync(2, "192.0.2.12"));
        using ApiAddress first = On(one, "/one"), second = On(two, "/two");
        Assert.Equal((Address, ""), await HoldersAsync(checks: 1));

        _notReady = "/one";
        Assert.Equal((Address, ""), await HoldersAsync(ApiAddress.MaxFailedChecks - 1));
        Assert.Equal(("", Address), await HoldersAsync(checks: 1));

        foreach (var setting in (string[])["192.0.2.9", ""])
        {
            await File.WriteAllTextAsync(_file, setting);
            Assert.Equal(("", setting), await HoldersAsync(checks: 1));
        }

        async Task<(string, string)> HoldersAsync(int checks)
        {
            for (var i = 0; i < checks; i++) await Task.WhenAll(first.CheckAsync(default), second.CheckAsync(default));
            for (var i = 0; i < 20; i++)
                await Task.WhenAll(first.Failover.TickAsync(default), second.Failover.TickAsync(default), Task.Delay(10));
            return (await HeldAsync(one), await HeldAsync(two));
        }
    }

    [Fact]
    public async Task The_address_does_not_outlive_the_proxy_and_is_kept_apart_from_those_of_load_balancers()
    {
        var host = await _network.AddHostAsync(1, "192.0.2.11");
        using var address = On(host, "/one");
        using var stop = new CancellationTokenSource();
        var running = address.RunAsync(stop.Token);
        await TwoSubnets.UntilAsync(async () => await HeldAsync(host) == Address);
        Assert.Empty(await new LoopbackAddresses(host).ListAsync(default));
        Assert.Matches(@"valid_lft \d+sec", await TwoSubnets.RunAsync(host, $"ip address show to {Address}"));

        await stop.CancelAsync();
        await Task.WhenAny(running);

        Assert.Empty(await HeldAsync(host));
    }

    [Fact]
    public async Task A_server_that_answers_slowly_gets_the_address()
    {
        var host = await _network.AddHostAsync(1, "192.0.2.11");
        using var address = On(host, "/slow");

        await address.CheckAsync(default);

        await TwoSubnets.UntilAsync(async () =>
        {
            await address.Failover.TickAsync(default);
            return await HeldAsync(host) == Address;
        });
    }

    private static async Task<string> HeldAsync(TestNode host) => string.Join(' ', await ApiAddress.On(host).ListAsync(default));

    private ApiAddress On(TestNode host, string server) =>
        new(_file, new Uri(_servers.Address, server), host, TestMachine.SocketsOf(host), TimeProvider.System, NullLogger.Instance);
}
