using System.Net.WebSockets;
using System.Text;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Kubelet.Tests.Server;

public sealed class ChannelSocketTests
{
    private const string Success = """{"metadata":{},"status":"Success"}""";
    private static readonly string Failure = Encoding.UTF8.GetString(SessionBridge.Failure("no"));

    public static TheoryData<string, string[]> Sent { get; } = new()
    {
        { "v4.channel.k8s.io", ["\x01hi", "\x03" + Success, "\x03" + Failure] },
        { "v4.base64.channel.k8s.io", ["1aGk=", "3" + Base64(Success), "3" + Base64(Failure)] },
        { "channel.k8s.io", ["\x01hi", "\x03no"] },
        { "base64.channel.k8s.io", ["1aGk=", "3bm8="] },
        { "", ["\x01hi", "\x03no"] },
    };

    /// <summary>Before version 4, the error channel has no status, only the message of a failure.</summary>
    [Theory]
    [MemberData(nameof(Sent))]
    public async Task Each_subprotocol_has_its_own_form_of_messages(string protocol, string[] expected)
    {
        using var peer = new Peer();
        using var socket = new ChannelSocket(peer, ChannelProtocol.Choose(protocol.Length == 0 ? [] : [protocol]));
        await socket.SendAsync(ChannelSocket.Stdout, "hi"u8.ToArray(), default);
        foreach (var verdict in new[] { Success, Failure })
            await socket.SendAsync(ChannelSocket.Error, Encoding.UTF8.GetBytes(verdict), default);
        Assert.Equal(expected, peer.Received);
    }

    [Fact]
    public async Task Text_messages_are_decoded()
    {
        using var peer = new Peer { Next = "0bHMK" };
        using var socket = new ChannelSocket(peer, ChannelProtocol.Choose(["base64.channel.k8s.io"]));
        var (channel, data) = (await socket.ReceiveAsync(default))!.Value;
        Assert.Equal((ChannelSocket.Stdin, "ls\n"), (channel, Encoding.UTF8.GetString(data.Span)));
    }

    [Fact]
    public void The_best_subprotocol_wins_and_an_unknown_one_is_refused()
    {
        Assert.Equal("v5.channel.k8s.io", ChannelProtocol.Choose(["channel.k8s.io", "v5.channel.k8s.io"]).Name);
        Assert.Throws<RequestException>(() => ChannelProtocol.Choose(["v9.channel.k8s.io"]));
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private sealed class Peer : WebSocket
    {
        public List<string> Received { get; } = [];

        public string Next { get; init; } = "";

        public override WebSocketCloseStatus? CloseStatus => null;

        public override string? CloseStatusDescription => null;

        public override WebSocketState State => WebSocketState.Open;

        public override string? SubProtocol => null;

        public override void Abort()
        {
        }

        public override void Dispose()
        {
        }

        public override Task CloseAsync(WebSocketCloseStatus closeStatus, string? statusDescription, CancellationToken cancellationToken) =>
            Task.CompletedTask;

        public override Task CloseOutputAsync(WebSocketCloseStatus closeStatus, string? statusDescription,
            CancellationToken cancellationToken) => Task.CompletedTask;

        public override Task<WebSocketReceiveResult> ReceiveAsync(ArraySegment<byte> buffer, CancellationToken cancellationToken) =>
            Task.FromResult(new WebSocketReceiveResult(Encoding.ASCII.GetBytes(Next, buffer), WebSocketMessageType.Text, endOfMessage: true));

        public override Task SendAsync(ArraySegment<byte> buffer, WebSocketMessageType messageType, bool endOfMessage,
            CancellationToken cancellationToken)
        {
            Received.Add(Encoding.UTF8.GetString(buffer));
            return Task.CompletedTask;
        }
    }
}
