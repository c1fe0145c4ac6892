using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Serving;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Dns.Tests;

/// <summary>Linux completes a handshake from port 0, and then fails to accept the connection. Needs root.</summary>
public sealed partial class PortZeroTests
{
    private const int NewNetworkNamespace = 0x40000000;
    private const byte Syn = 2, Ack = 16;
    private static readonly IPEndPoint Address = new(IPAddress.Loopback, 53);

    [Fact]
    public async Task A_connection_from_port_0_does_not_end_the_server()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var forwarder = new Forwarder([Address], new NameServerClient(), TimeProvider.System, NullLogger.Instance);
        var metrics = new DnsMetrics(new MetricRegistry(), Address.Port);
        var handler = new QueryHandler(() => SmallCluster.Records, forwarder, metrics, TimeProvider.System);
        var sockets = await InOwnNetworkAsync(() => (
            Server: new TcpServer(Address, handler, NullLogger.Instance),
            Raw: new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Tcp),
            Client: new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)));
        using var server = sockets.Server;
        using Socket raw = sockets.Raw, client = sockets.Client;
        server.Bind();
        var running = server.RunAsync(stop.Token);

        await ConnectFromPortZeroAsync(raw, stop.Token);
        await client.ConnectAsync(Address, stop.Token);
        var query = Packets.Query("kubernetes.default.svc.cluster.local", RecordType.A);
        await client.SendAsync((byte[])[0, (byte)query.Length, .. query], stop.Token);

        await await Task.WhenAny(running, client.ReceiveAsync(new byte[512], stop.Token).AsTask());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    /// <summary>Creates sockets in a new network namespace, whose kernel does not reset the handshakes of raw sockets.</summary>
    private static Task<T> InOwnNetworkAsync<T>(Func<T> create) => Task.Factory.StartNew(() =>
    {
        Assert.Equal(0, Unshare(NewNetworkNamespace));
        using var setUp = Process.Start("sh", ["-c", "ip link set lo up && iptables -A OUTPUT -p tcp --tcp-flags RST RST -j DROP"]);
        setUp.WaitForExit();
        Assert.Equal(0, setUp.ExitCode);
        return create();
    }, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static async Task ConnectFromPortZeroAsync(Socket raw, CancellationToken cancellationToken)
    {
        const int IpHeader = 20;
        await raw.SendToAsync(Segment(Syn, 0, 0), Address, cancellationToken);
        var packet = new byte[100];
        while (packet[IpHeader + 13] != (Syn | Ack)) await raw.ReceiveAsync(packet, cancellationToken);
        await raw.SendToAsync(Segment(Ack, 1, BinaryPrimitives.ReadUInt32BigEndian(packet.AsSpan(IpHeader + 4)) + 1), Address,
            cancellationToken);
    }

    private static byte[] Segment(byte flags, byte sequence, uint acknowledged)
    {
        byte[] segment = [0, 0, 0, 53, 0, 0, 0, sequence, 0, 0, 0, 0, 5 << 4, flags, 1, 0, 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt32BigEndian(segment.AsSpan(8), acknowledged);
        byte[] covered = [127, 0, 0, 1, 127, 0, 0, 1, 0, (byte)ProtocolType.Tcp, 0, (byte)segment.Length, .. segment];
        var sum = covered.Chunk(2).Sum(word => (word[0] << 8) + word[1]) % ushort.MaxValue;
        BinaryPrimitives.WriteUInt16BigEndian(segment.AsSpan(16), (ushort)~sum);
        return segment;
    }

    [LibraryImport("libc", EntryPoint = "unshare")]
    private static partial int Unshare(int flags);
}
