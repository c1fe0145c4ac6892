using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Dns;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Serving;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Dns.Tests;

public sealed class ManyClientsTests : INameServerClient, IDisposable
{
    private readonly Forwarder _forwarder;
    private readonly QueryHandler _handler;
    private string? _lastForwarded;

    public ManyClientsTests()
    {
        _forwarder = new Forwarder([new(IPAddress.Loopback, 53)], this, TimeProvider.System, NullLogger.Instance);
        _handler = new QueryHandler(() => SmallCluster.Records, _forwarder, new DnsMetrics(new MetricRegistry(), 53), TimeProvider.System)
        {
            MultiTenant = true,
        };
    }

    [Fact]
    public async Task Many_clients_cannot_take_all_connections()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var server = new TcpServer(new IPEndPoint(IPAddress.Loopback, 0), _handler, NullLogger.Instance);
        var address = server.Bind();
        var running = server.RunAsync(stop.Token);
        var clients = Enumerable.Range(0, 601).Select(i => new TcpClient(new IPEndPoint(Client(i / 10), 0))).ToList();
        foreach (var client in clients) await client.ConnectAsync(address, stop.Token);
        var query = Packets.Query("kubernetes.default.svc.cluster.local", RecordType.A);

        await clients[^1].GetStream().WriteAsync((byte[])[0, (byte)query.Length, .. query], stop.Token);

        Assert.NotEqual(0, await clients[^1].GetStream().ReadAsync(new byte[512], stop.Token));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        clients.ForEach(c => c.Dispose());
    }

    [Fact]
    public void Many_clients_cannot_take_all_forwarded_queries()
    {
        for (var i = 0; i <= 20_000; i++)
            _ = _handler.AnswerAsync(Packets.Query($"{i}.example", RecordType.A), Client(i / 200), true, CancellationToken.None).AsTask();

        Assert.Equal("20000.example", _lastForwarded);
    }

    [Fact]
    public void By_default_one_client_can_have_all_forwarded_queries()
    {
        var handler = new QueryHandler(() => SmallCluster.Records, _forwarder, new DnsMetrics(new(), 53), TimeProvider.System)
        {
            MultiTenant = new DnsOptions().MultiTenant,
        };

        for (var i = 1; i <= Forwarder.MaxConcurrent + 1; i++)
            _ = handler.AnswerAsync(Packets.Query($"{i}.example", RecordType.A), Client(1), true, CancellationToken.None).AsTask();

        Assert.Equal($"{Forwarder.MaxConcurrent}.example", _lastForwarded);
    }

    public void Dispose() => _forwarder.Dispose();

    Task<byte[]> INameServerClient.AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken)
    {
        _lastForwarded = query.Name;
        return new TaskCompletionSource<byte[]>().Task;
    }

    private static IPAddress Client(int number) => new([127, 0, 1, (byte)number]);
}
