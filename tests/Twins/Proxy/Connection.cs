using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MiniKube.Twins.Tests.Proxy;

/// <summary>From where, and to where, a client connects.</summary>
internal sealed record Route(string Source, bool IsUdp, string Address, int Port)
{
    public override string ToString() => $"{Source} → {Address}:{Port}/{(IsUdp ? "UDP" : "TCP")}";
}

/// <summary>A TCP connection or a UDP flow, which can be asked again and again.</summary>
internal sealed class Connection(Route route, Socket socket) : IDisposable
{
    public const string Refused = "refused", Silent = "silent";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1.5);

    public Route Route => route;

    /// <summary>The server's address, and the address and port that it sees, or else <see cref="Refused"/> or <see cref="Silent"/>.
    /// </summary>
    public string LastAnswer { get; private set; } = Silent;

    public bool IsAnswered => LastAnswer is not (Refused or Silent);

    /// <summary>The last answer without the port, which is random.</summary>
    public string Outcome => LastAnswer.Split(':')[0];

    public async Task AskAsync()
    {
        using var limit = new CancellationTokenSource(Patience);
        try
        {
            if (!socket.Connected) await socket.ConnectAsync(new IPEndPoint(IPAddress.Parse(route.Address), route.Port), limit.Token);
            await socket.SendAsync(new byte[1], limit.Token);
            var buffer = new byte[100];
            var length = await socket.ReceiveAsync(buffer, limit.Token);
            LastAnswer = length == 0 ? Refused : Encoding.ASCII.GetString(buffer, 0, length);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The kernel reports a packet that the sender's own rules drop as forbidden.
            LastAnswer = e is SocketException { SocketErrorCode: not SocketError.AccessDenied } ? Refused : Silent;
        }
    }

    public void Dispose() => socket.Dispose();
}
