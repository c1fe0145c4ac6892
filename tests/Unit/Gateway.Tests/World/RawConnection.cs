using System.Net.Sockets;
using System.Text;

namespace MiniKube.Gateway.Tests.World;

/// <summary>One end of a connection, for messages that no library would send.</summary>
public sealed class RawConnection(Socket socket) : IDisposable
{
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(1));

    /// <summary>Sends <c>|</c> as a line break.</summary>
    public async Task SendAsync(string text) =>
        await socket.SendAsync(Encoding.UTF8.GetBytes(text.Replace("|", "\r\n", StringComparison.Ordinal)), _patience.Token);

    /// <summary>Reads up to this text, by default the end of the headers. Line breaks are returned as <c>|</c>.</summary>
    public async Task<string> ReadAsync(string end = "||")
    {
        var (bytes, next, text) = (new List<byte>(), new byte[1], "");
        while (!text.EndsWith(end, StringComparison.Ordinal))
        {
            Assert.True(await socket.ReceiveAsync(next, _patience.Token) == 1, "closed after: " + text);
            bytes.Add(next[0]);
            text = Encoding.UTF8.GetString([.. bytes]).Replace("\r\n", "|", StringComparison.Ordinal);
        }

        return text;
    }

    public void Dispose()
    {
        socket.Dispose();
        _patience.Dispose();
    }
}
