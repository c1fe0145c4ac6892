using System.Net;
using System.Net.Sockets;
using System.Text;
using static MiniKube.Testing.Host.Sandbox.SandboxNetwork;

namespace MiniKube.Testing.Host.Sandbox;

/// <summary>Takes a program's DNS queries and its connections to private addresses, and passes them to the library's <c>CallRelay</c>.
/// </summary>
/// <remarks>A listener for each address and port would collide with the program's own ports, and would miss the calls that nobody expects.
/// So the packets of a connection are sent back to one listener, with a source port that identifies the connection.
/// The relay gets one line on a unix socket. It answers <c>lookup NAME</c> with a line of addresses, and <c>connect ADDRESS PORT</c> with
/// an empty line and then the server's data. To refuse, it closes the socket.</remarks>
internal sealed class OutgoingCalls(PacketTap tap)
{
    /// <summary>Relative to the current folder, because the pod's folder can have too long a path inside the sandbox.</summary>
    private const string RelaySocket = "calls";

    private const int ListenerPort = 1, DnsPort = 53;

    private readonly Lock _gate = new();
    private readonly Dictionary<(int ClientPort, IPEndPoint Server), Call> _byEnds = [];
    private readonly Dictionary<int, Call> _byNumber = [];
    private int _lastNumber;

    /// <summary>Serves the network of the calling thread until the process ends.</summary>
    /// <exception cref="IOException">The system does not allow the routes.</exception>
    /// <exception cref="SocketException">It does not allow raw sockets.</exception>
    public static void Intercept()
    {
        var (segments, datagrams) = (new PacketTap(ProtocolType.Tcp), new PacketTap(ProtocolType.Udp));
        var calls = new OutgoingCalls(segments);
        segments.RoutePrivateAddresses();
        Serve(Listen(new IPEndPoint(PacketTap.Address, ListenerPort)).Accept, calls.Relay);
        Read(segments, calls.Forward);
        Read(datagrams, packet => Start(() => Try(() => datagrams.Send(ReplyTo(packet)))));
    }

    private static void Read(PacketTap source, Action<Packet> handle) => Start(() =>
    {
        while (true) Try(() => handle(source.Receive()));
    });

    private static byte[] ReplyTo(Packet packet) =>
        packet.DestinationPort == DnsPort && NameQuery.Answer(packet.Datagram, Resolve) is { } data ? packet.Reply(data) : packet.Refusal();

    /// <returns>The socket and the first line of the answer, or null if the relay refuses.</returns>
    private static (Socket Socket, string Line)? Ask(string request)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        var (line, next) = (new StringBuilder(), new byte[1]);
        Try(() =>
        {
            socket.Connect(new UnixDomainSocketEndPoint(RelaySocket));
            socket.Send(Encoding.ASCII.GetBytes($"{request}\n"));
            while (socket.Receive(next) == 1 && next[0] != '\n') line.Append((char)next[0]);
        });
        if (next[0] == '\n') return (socket, line.ToString());
        socket.Dispose();
        return null;
    }

    private static IPAddress[] Resolve(string name)
    {
        if (Ask($"lookup {Uri.EscapeDataString(name)}") is not var (socket, line)) return [];
        using (socket) return Array.ConvertAll(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), IPAddress.Parse);
    }

    private void Forward(Packet packet)
    {
        lock (_gate)
        {
            if (packet.SourcePort == ListenerPort)
            {
                if (_byNumber.TryGetValue(packet.DestinationPort, out var answered))
                    tap.Send(packet.Reflect(answered.Ends.Server.Port, answered.Ends.ClientPort));
                return;
            }

            var ends = (packet.SourcePort, new IPEndPoint(packet.Destination, packet.DestinationPort));
            var call = _byEnds.GetValueOrDefault(ends);
            if (packet.IsOpening && call?.Sequence != packet.Sequence)
            {
                var added = Add(ends, packet.Sequence);
                Start(() => Try(() => Open(added, packet)));
            }
            else if (call is { IsAccepted: true })
            {
                tap.Send(packet.Reflect(call.Number, ListenerPort));
                if (packet.IsReset) Remove(call);
            }
        }
    }

    /// <summary>The oldest call that has ended makes room when the numbers are used up.</summary>
    private Call Add((int, IPEndPoint) ends, uint sequence)
    {
        Call? old;
        do _lastNumber = (_lastNumber % ushort.MaxValue) + 1;
        while (_byNumber.TryGetValue(_lastNumber, out old) && old.IsRelayed);
        if (old is not null) Remove(old);
        return _byEnds[ends] = _byNumber[_lastNumber] = new Call(_lastNumber, ends, sequence);
    }

    private void Remove(Call call)
    {
        if (_byEnds.GetValueOrDefault(call.Ends) == call) _byEnds.Remove(call.Ends);
        _byNumber.Remove(call.Number);
        if (!call.IsRelayed) call.Upstream?.Dispose();
    }

    /// <summary>The program's <c>connect</c> waits for the relay, so that it fails if nothing answers.</summary>
    private void Open(Call call, Packet first)
    {
        var upstream = Ask(FormattableString.Invariant($"connect {call.Ends.Server.Address} {call.Ends.Server.Port}"))?.Socket;
        lock (_gate)
        {
            call.Upstream = upstream;
            if (upstream is null) Remove(call);
            tap.Send(upstream is null ? first.Refusal() : first.Reflect(call.Number, ListenerPort));
        }
    }

    private void Relay(Socket client)
    {
        Call? call;
        lock (_gate)
        {
            call = _byNumber.GetValueOrDefault(((IPEndPoint)client.RemoteEndPoint!).Port);
            if (call is not { IsAccepted: true, IsRelayed: false, Upstream.Connected: true }) return;
            call.IsRelayed = true;
        }

        client.NoDelay = true;
        using (var upstream = call.Upstream) Join(client, upstream);
        lock (_gate) call.IsRelayed = false;
    }

    /// <param name="number">The source port that the listener sees.</param>
    /// <param name="sequence">Tells a repeated first segment from a new connection with the same ends.</param>
    private sealed class Call(int number, (int ClientPort, IPEndPoint Server) ends, uint sequence)
    {
        public int Number => number;

        public (int ClientPort, IPEndPoint Server) Ends => ends;

        public uint Sequence => sequence;

        public Socket? Upstream { get; set; }

        public bool IsAccepted => Upstream is not null;

        public bool IsRelayed { get; set; }
    }
}
