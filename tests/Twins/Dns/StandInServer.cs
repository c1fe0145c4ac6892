using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Twins.Tests.Dns;

/// <summary>The name server of the machine, for the zone <c>example</c>. The first label of a name says how it behaves.</summary>
internal sealed class StandInServer : IAsyncDisposable
{
    private const uint Ttl = 300;
    private static readonly TimeSpan Slowness = TimeSpan.FromSeconds(2.5);

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<string, bool> _asked = new(StringComparer.Ordinal);
    private readonly UdpClient _udp;
    private readonly TcpListener _tcp;
    private readonly Task _running;

    public StandInServer()
    {
        (_udp, _tcp) = (new UdpClient(Address), new TcpListener(Address));
        _udp.Client.ReceiveBufferSize = 1 << 20;
        _tcp.Start();
        _running = Task.WhenAll(ReceiveAsync(), AcceptAsync());
    }

    public IPEndPoint Address { get; } = new(IPAddress.Loopback, Ports.Take());

    /// <summary>Reads one message of DNS over TCP.</summary>
    public static async Task<byte[]> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var size = new byte[2];
        await stream.ReadExactlyAsync(size, cancellationToken);
        var message = new byte[BinaryPrimitives.ReadUInt16BigEndian(size)];
        await stream.ReadExactlyAsync(message, cancellationToken);
        return message;
    }

    public static byte[] Framed(byte[] message) => [(byte)(message.Length >> 8), (byte)message.Length, .. message];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _udp.Dispose();
        _tcp.Dispose();
        _stop.Dispose();
    }

    private static Answer AnswerFor(Query query, string word, bool isUdp)
    {
        var name = query.Name;
        if (word is "servfail" or "refused") return new(Enum.Parse<ResponseCode>(word, ignoreCase: true), []);
        if (word == "nx" || !name.EndsWith(".example", StringComparison.Ordinal))
            return new(ResponseCode.NXDomain, []) { Authority = DnsRecord.Authority("example", 1, Ttl) };

        var owner = word == "alias" ? "www." + name : name;
        DnsRecord[] all =
        [
            .. Enumerable.Range(1, word == "big" ? 100 : 1).Select(i => DnsRecord.Address(owner, IPAddress.Parse($"203.0.113.{i}"))),
            DnsRecord.Text(owner, word != "transport" ? "hello" : isUdp ? "UDP" : "TCP"), DnsRecord.Service(owner, 27017, 0, "db." + name),
            new(owner, (RecordType)DnsText.Types["MX"], [0, 10, .. WireName.Encode("mail." + name)]),
        ];
        DnsRecord[] aliases = word == "alias" ? [DnsRecord.Alias(name, owner)] : [];
        DnsRecord[] found = [.. aliases, .. all.Where(record => record.Type == query.Type)];
        return new(ResponseCode.NoError, found) { Authority = found.Length == 0 ? DnsRecord.Authority("example", 1, Ttl) : null };
    }

    /// <returns>Null if the query is lost.</returns>
    private async Task<byte[]?> RespondAsync(byte[] packet, bool isUdp)
    {
        var query = Query.TryRead(packet, out _)!;
        var word = query.Name.Split('.')[0];
        if (word == "silent" || (word == "lossy" && _asked.TryAdd(query.Name, true))) return null;
        if (word == "slow") await Task.Delay(Slowness, TimeProvider.System, _stop.Token);

        return ResponseWriter.Write(query, AnswerFor(query, word, isUdp), Ttl, isUdp ? query.UdpLimit : ushort.MaxValue);
    }

    private async Task ReceiveAsync()
    {
        while (true) _ = ServeAsync(await _udp.ReceiveAsync(_stop.Token));

        async Task ServeAsync(UdpReceiveResult query)
        {
            if (await RespondAsync(query.Buffer, isUdp: true) is { } response) await _udp.SendAsync(response, query.RemoteEndPoint);
        }
    }

    private async Task AcceptAsync()
    {
        while (true) _ = ServeAsync(await _tcp.AcceptSocketAsync(_stop.Token));

        async Task ServeAsync(Socket socket)
        {
            await using var stream = new NetworkStream(socket, ownsSocket: true);
            while (await RespondAsync(await ReadAsync(stream, _stop.Token), isUdp: false) is { } response)
                await stream.WriteAsync(Framed(response));
        }
    }
}
