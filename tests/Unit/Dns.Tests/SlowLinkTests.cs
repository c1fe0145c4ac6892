using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Dns.Tests;

/// <summary>The forwarder and its real client ask a name server whose responses are delayed, and over TCP also split.</summary>
public sealed class SlowLinkTests : IAsyncLifetime
{
    private static readonly IPEndPoint AnyPort = new(IPAddress.Loopback, 0);
    private static readonly Query Example = Query.TryRead(Packets.Query("www.example.com", RecordType.A), out _)!;

    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(3));
    private readonly FakeTimeProvider _time = new();
    private readonly TcpListener _tcp = new(AnyPort);
    private UdpClient _udp = null!;
    private SlowLink _link = null!;

    /// <summary>A name server has the same port for both protocols, and the one that is free for TCP can be taken for UDP.</summary>
    public async ValueTask InitializeAsync()
    {
        _tcp.Start();
        while (true)
        {
            _link = new SlowLink(_tcp.LocalEndpoint);
            try
            {
                _udp = new UdpClient(new IPEndPoint(IPAddress.Loopback, _link.Port));
                return;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                await _link.DisposeAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        _udp.Dispose();
        _tcp.Dispose();
        _stop.Dispose();
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(300, true)]
    public async Task A_late_response_reaches_the_client_whole(int addresses, bool needsTcp)
    {
        var server = new IPEndPoint(IPAddress.Loopback, _link.Port);
        using var forwarder = new Forwarder([server], new NameServerClient(), _time, NullLogger.Instance);
        var asked = forwarder.AskAsync(Example, _stop.Token);

        var datagram = await _udp.ReceiveAsync(_stop.Token);
        _time.Advance(TimeSpan.FromSeconds(9));
        await Task.Delay(100, _stop.Token);
        var query = Query.TryRead(datagram.Buffer, out _)!;
        var reply = ResponseWriter.Shorten(query, ResponseTo(query, addresses), limit: 512);
        await _udp.SendAsync(reply, datagram.RemoteEndPoint, _stop.Token);
        if (needsTcp)
        {
            await RespondOverTcpAsync(addresses);
        }

        var records = ResponseReader.Records(await asked, Example.Question.Length);
        Assert.Equal(addresses, records?.Count);
        Assert.Equal(needsTcp, _link.SplitReplies > 0);
    }

    private static byte[] ResponseTo(Query query, int addresses)
    {
        var records = Enumerable.Range(1, addresses).Select(number => DnsRecord.Address(query.Name, new IPAddress(number)));
        return ResponseWriter.Write(query, new Answer(ResponseCode.NoError, [.. records]), 30, ushort.MaxValue);
    }

    private async Task RespondOverTcpAsync(int addresses)
    {
        using var connection = await _tcp.AcceptTcpClientAsync(_stop.Token);
        var stream = connection.GetStream();
        var size = new byte[2];
        await stream.ReadExactlyAsync(size, _stop.Token);
        var packet = new byte[size[1]];
        await stream.ReadExactlyAsync(packet, _stop.Token);

        var response = ResponseTo(Query.TryRead(packet, out _)!, addresses);
        byte[] message = [(byte)(response.Length >> 8), (byte)response.Length, .. response];
        await stream.WriteAsync(message, _stop.Token);
    }
}
