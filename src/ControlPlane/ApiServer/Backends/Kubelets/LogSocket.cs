using System.Net.WebSockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>Sends a log over a WebSocket, for clients such as browsers that can read no endless response.</summary>
internal static class LogSocket
{
    /// <summary>The client's frames are read slowly, so that they cost little.</summary>
    public static readonly TimeSpan ReceivePause = TimeSpan.FromMilliseconds(100);

    private const string Binary = "binary.k8s.io";
    private const string Base64 = "base64.binary.k8s.io";
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);

    /// <returns>Empty if the client offers no subprotocol.</returns>
    /// <exception cref="StatusException">400: the client offers only subprotocols that are not supported.</exception>
    public static string ChooseProtocol(HttpContext http)
    {
        IReadOnlyList<string> offers = WebSocketUpgrade.Offers(http);
        return offers.Count == 0 ? "" : offers.FirstOrDefault(o => o is Binary or Base64)
            ?? throw ApiErrors.BadRequest($"unable to upgrade: supported protocols are {Binary}, {Base64}");
    }

    /// <summary>Forwards the body as it arrives, until one side closes the connection.</summary>
    public static async Task StreamAsync(HttpResponseMessage answer, HttpContext http, string protocol, CancellationToken cancellationToken)
    {
        using WebSocket socket = await WebSocketUpgrade.AcceptAsync(http, protocol, ReceivePause);
        try
        {
            await using Stream body = await answer.Content.ReadAsStreamAsync(cancellationToken);
            await CopyAsync(body, socket, protocol == Base64, cancellationToken);
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(CloseTimeout);
            await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "", timeout.Token);
        }
        catch (Exception e) when (e is IOException or HttpRequestException or WebSocketException or OperationCanceledException)
        {
            // One side has disconnected.
        }
    }

    private static async Task CopyAsync(Stream body, WebSocket socket, bool asText, CancellationToken cancellationToken)
    {
        var buffer = new byte[16 * 1024];
        int read;
        while ((read = await body.ReadAsync(buffer, cancellationToken)) > 0)
        {
            if (asText)
                await socket.SendAsync(Encoding.ASCII.GetBytes(Convert.ToBase64String(buffer, 0, read)), WebSocketMessageType.Text,
                    endOfMessage: true, cancellationToken);
            else
                await socket.SendAsync(buffer.AsMemory(0, read), WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
        }
    }
}
