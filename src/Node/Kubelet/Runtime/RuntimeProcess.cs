using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>The process behind the runtime's socket.</summary>
/// <param name="endpoint"><c>unix:///path</c> or a bare path.</param>
internal sealed partial class RuntimeProcess(string endpoint)
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int PeerCredentials = 17; // SO_PEERCRED

    /// <returns>0 if the process is unknown, or in another PID namespace.</returns>
    public async Task<int> IdAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(endpoint.Split("://", 2)[^1]), cancellationToken);
            var credentials = new byte[12];
            socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
            return BitConverter.ToInt32(credentials);
        }
        catch (SocketException)
        {
            return 0;
        }
    }

    /// <summary>The TCP connections that the process has opened. Empty if they cannot be read.</summary>
    public async Task<HashSet<TcpConnection>> ConnectionsAsync(CancellationToken cancellationToken)
    {
        var id = await IdAsync(cancellationToken);
        var start = new ProcessStartInfo("ss", ["--tcp", "--all", "--numeric", "--info", "--processes", "--oneline"]);
        try
        {
            var listing = await Programs.RunAsync(start, input: null, cancellationToken);
            return ParseConnections(listing.Output, id);
        }
        catch (Win32Exception)
        {
            return [];
        }
    }

    /// <summary>Leaves out the connections that the process has accepted, such as those of <c>kubectl exec</c>.</summary>
    /// <param name="listing">The output of <c>ss</c>.</param>
    internal static HashSet<TcpConnection> ParseConnections(string listing, int processId)
    {
        var sockets = listing.Split('\n')
            .Where(line => line.Contains($",pid={processId},", StringComparison.Ordinal))
            .Select(line => SocketLine().Match(line).Groups)
            .ToList();
        var listeningPorts = sockets.Where(socket => socket["state"].Value is "LISTEN").Select(socket => socket["port"].Value).ToList();
        return [.. sockets
            .Where(socket => !listeningPorts.Contains(socket["port"].Value, StringComparer.Ordinal))
            .Select(socket => new TcpConnection(socket["port"].Value, socket["peer"].Value, socket["received"].Value))];
    }

    [GeneratedRegex(@"^(?<state>\S+) +\d+ +\d+ +\S+:(?<port>\d+) +(?<peer>\S+)(?:.* bytes_received:(?<received>\d+))?",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: Timeout.Infinite)]
    private static partial Regex SocketLine();
}

/// <summary>A connection at one moment. Two values are equal if it has received nothing in between.</summary>
internal sealed record TcpConnection(string LocalPort, string Peer, string BytesReceived);
