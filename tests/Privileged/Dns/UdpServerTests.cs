using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Serving;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Dns.Tests;

public sealed class UdpServerTests : ILogger
{
    private int _lines;

    [Fact]
    public async Task A_query_from_port_0_is_not_logged()
    {
        using var forwarder = new Forwarder([], new NameServerClient(), TimeProvider.System, this);
        var metrics = new DnsMetrics(new MetricRegistry(), 53);
        var handler = new QueryHandler(() => SmallCluster.Records, forwarder, metrics, TimeProvider.System) { MultiTenant = true };
        using var server = new UdpServer(handler, TimeProvider.System, this);
        var address = server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        var running = server.RunAsync(stop.Token);
        var query = Packets.Query("kubernetes.default.svc.cluster.local", RecordType.A);

        using var raw = new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Udp);
        raw.SendTo([0, 0, (byte)(address.Port >> 8), (byte)address.Port, 0, (byte)(8 + query.Length), 0, 0, .. query], address);
        using var client = new UdpClient();
        await client.SendAsync(query, address, stop.Token);
        await client.ReceiveAsync(stop.Token);

        Assert.Equal(0, _lines);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _lines++;
}
