using System.Net.Sockets;
using System.Text;

namespace MiniKube.Node.Agent;

/// <summary>Sends commands to a running HAProxy.</summary>
internal static class BalancerSocket
{
    /// <summary>What HAProxy answers to a command that has worked, if it answers anything.</summary>
    private static readonly string[] Confirmations = ["IP changed", "no need to change", "nothing changed"];

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <exception cref="SocketException">It does not run.</exception>
    /// <exception cref="IOException">It has refused a command.</exception>
    public static async Task SendAsync(string path, IEnumerable<string> commands, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), limit.Token);
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(string.Join(';', commands) + "\n"), limit.Token);
        using var reader = new StreamReader(stream);
        var answers = (await reader.ReadToEndAsync(limit.Token)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (Array.Find(answers, line => !Confirmations.Any(c => line.StartsWith(c, StringComparison.Ordinal))) is { } refusal)
            throw new IOException($"HAProxy has refused a command: {refusal}");
    }
}
