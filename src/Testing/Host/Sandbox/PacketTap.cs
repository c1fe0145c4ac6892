using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Gets the packets of one protocol that the calling thread's network sends to private addresses, and sends packets from them.
/// </summary>
/// <remarks>These addresses are routed to the loopback interface, but are not assigned to it. So Linux gives their packets to raw sockets,
/// but cannot reply itself. Unlike a TUN interface, this needs no device file and no kernel module.</remarks>
internal sealed partial class PacketTap : IDisposable
{
    private const int SocketLevel = 1, AttachFilter = 26, MaxPacket = ushort.MaxValue, MaxQueuedBytes = 1 << 20;
    private const nuint SetAddress = 0x8916, AddRoute = 0x890B;
    private const ushort Inet = 2, UpWithMtu = 0x41, Mtu = 1500;

    private static readonly string[] Ranges = ["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "198.18.0.0/15"];
    private static readonly IPEndPoint Program = new(IPAddress.Parse("192.0.0.2"), 0);

    private readonly Socket _socket;
    private readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(MaxPacket);

    /// <exception cref="SocketException">The system does not allow raw sockets.</exception>
    public PacketTap(ProtocolType protocol)
    {
        _socket = new(AddressFamily.InterNetwork, SocketType.Raw, protocol) { ReceiveBufferSize = MaxQueuedBytes };
        _socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.HeaderIncluded, true);
        var filter = Pinned(Filter());
        _socket.SetRawSocketOption(SocketLevel, AttachFilter, [.. BitConverter.GetBytes(filter.LongLength / 8), .. PointerTo(filter)]);
        GC.KeepAlive(filter);
    }

    /// <summary>The source of the program's calls, from a range that no cluster uses (RFC 7335).</summary>
    public static IPAddress Address => Program.Address;

    /// <summary>Adds <see cref="Address"/> and the routes. From then on, a call that is not answered through a tap gets no reply.</summary>
    /// <exception cref="IOException">The system does not allow it.</exception>
    public void RoutePrivateAddresses()
    {
        var request = new byte[40]; // struct ifreq: 16 bytes of name, then the address
        "lo:pod"u8.CopyTo(request);
        Encode(Address.GetAddressBytes()).CopyTo(request, 16);
        Configure(SetAddress, request);
        var device = Pinned("lo\0"u8);
        foreach (var range in Ranges) Configure(AddRoute, Route(IPNetwork.Parse(range), device));
        GC.KeepAlive(device);
    }

    /// <summary>Waits for the next packet that <see cref="Packet"/> can read. For one thread only.</summary>
    public Packet Receive()
    {
        while (true)
        {
            if (Packet.Read(_buffer.AsSpan(0, _socket.Receive(_buffer))) is { } packet) return packet;
        }
    }

    /// <summary>As in any network, the packet may be lost.</summary>
    public void Send(byte[] packet) => SandboxNetwork.Try(() => _socket.SendTo(packet, Program));

    public void Dispose() => _socket.Dispose();

    /// <summary>A classic BPF program that drops packets for 127.0.0.0/8 and <see cref="Address"/>, so that the program's requests to
    /// the API server are not copied.</summary>
    private static byte[] Filter()
    {
        const ushort loadByte = 0x30, loadWord = 0x20, jumpIfEqual = 0x15, keepBytes = 0x06;
        const int destination = 16;
        var own = IPAddress.NetworkToHostOrder(BitConverter.ToInt32(Address.GetAddressBytes()));
        return
        [
            .. Step(loadByte, destination), .. Step(jumpIfEqual, 127, skip: 3),
            .. Step(loadWord, destination), .. Step(jumpIfEqual, own, skip: 1),
            .. Step(keepBytes, MaxPacket), .. Step(keepBytes, 0),
        ];

        static byte[] Step(ushort code, int value, byte skip = 0) =>
            [.. BitConverter.GetBytes(code), skip, 0, .. BitConverter.GetBytes(value)];
    }

    /// <summary>A <c>struct rtentry</c> of a 64-bit system.</summary>
    private static byte[] Route(IPNetwork range, byte[] device)
    {
        var route = new byte[120];
        Encode(range.BaseAddress.GetAddressBytes()).CopyTo(route, 8);
        Encode(BitConverter.GetBytes(IPAddress.HostToNetworkOrder(-1 << (32 - range.PrefixLength)))).CopyTo(route, 40);
        BitConverter.GetBytes(UpWithMtu).CopyTo(route, 56);
        PointerTo(device).CopyTo(route, 88);
        BitConverter.GetBytes(Mtu).CopyTo(route, 96);
        return route;
    }

    /// <summary>The start of a <c>struct sockaddr_in</c>.</summary>
    private static byte[] Encode(byte[] address) => [.. BitConverter.GetBytes(Inet), 0, 0, .. address];

    private static byte[] Pinned(ReadOnlySpan<byte> bytes)
    {
        var pinned = GC.AllocateArray<byte>(bytes.Length, pinned: true);
        bytes.CopyTo(pinned);
        return pinned;
    }

    private static byte[] PointerTo(byte[] pinned) => BitConverter.GetBytes((long)Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0));

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int file, nuint request, [In] byte[] argument);

    private void Configure(nuint request, byte[] argument)
    {
        if (Control((int)_socket.Handle, request, argument) < 0) throw new IOException(Marshal.GetLastPInvokeErrorMessage());
    }
}
