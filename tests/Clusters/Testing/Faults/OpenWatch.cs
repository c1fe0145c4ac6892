using System.Buffers.Binary;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Google.Protobuf;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Testing.Tests.Faults;

public enum WatchForm
{
    Http2,
    Http1,
    Protobuf,
    Metadata,
    WebSocket,
}

/// <summary>The events of a watch as short texts: <c>ADDED a</c>, <c>BOOKMARK</c>, <c>ERROR 410</c>, and last <c>end</c> or <c>reset</c>.
/// </summary>
internal sealed class OpenWatch : IDisposable
{
    private readonly Channel<string> _events = Channel.CreateUnbounded<string>();
    private readonly IDisposable _connection;

    private OpenWatch(IDisposable connection, Func<Task<JsonNode?>> read)
    {
        _connection = connection;
        _ = ReadAllAsync(read);
    }

    public bool HasEvents => _events.Reader.Count > 0;

    public static async Task<OpenWatch> StartAsync(Victim victim, string path, WatchForm form = WatchForm.Http2)
    {
        if (form == WatchForm.WebSocket)
        {
            await using var ours = KubeClient.FromKubeConfig(victim.User.KubeconfigPath);
            var socket = await ours.Raw.ConnectWebSocketAsync(path, [], CancellationToken.None);
            return new OpenWatch(socket, () => ReadMessageAsync(socket));
        }

        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(victim.Client.BaseUri, path));
        request.Version = form == WatchForm.Http1 ? HttpVersion.Version11 : HttpVersion.Version20;
        request.Headers.Accept.ParseAdd(form switch
        {
            WatchForm.Protobuf => ProtobufBody.MediaType,
            WatchForm.Metadata => "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1",
            _ => "application/json",
        });
        var response = await victim.Client.HttpClient.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal((HttpStatusCode.OK, request.Version), (response.StatusCode, response.Version));
        var body = await response.Content.ReadAsStreamAsync();
        if (form == WatchForm.Protobuf) return new OpenWatch(response, () => ReadFrameAsync(body));
        var lines = new StreamReader(body);
        return new OpenWatch(response, async () => await lines.ReadLineAsync() is { } line ? JsonNode.Parse(line) : null);
    }

    /// <summary>Asserts what comes next.</summary>
    public async Task ExpectAsync(params string[] events)
    {
        foreach (var expected in events) Assert.Equal(expected, await _events.Reader.ReadAsync().AsTask().WaitAsync(Victim.Patience));
    }

    public void Dispose() => _connection.Dispose();

    private static async Task<JsonNode?> ReadMessageAsync(WebSocket socket)
    {
        var (buffer, length) = (new byte[16 * 1024], 0);
        while (true)
        {
            var part = await socket.ReceiveAsync(buffer.AsMemory(length), CancellationToken.None);
            if (part.MessageType == WebSocketMessageType.Close) return null;
            length += part.Count;
            if (part.EndOfMessage) return JsonNode.Parse(Encoding.UTF8.GetString(buffer, 0, length));
        }
    }

    /// <summary>A length, and then a message with the type and with the object inside another message.</summary>
    private static async Task<JsonNode?> ReadFrameAsync(Stream body)
    {
        var length = new byte[sizeof(int)];
        if (await body.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false) == 0) return null;
        var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await body.ReadExactlyAsync(frame);
        using var message = new CodedInputStream(frame);
        var (_, type, _, _, _) = (message.ReadTag(), message.ReadString(), message.ReadTag(), message.ReadLength(), message.ReadTag());
        var schema = type == "ERROR" ? SchemaRegistry.For<Status>() : SchemaRegistry.For<ConfigMap>();
        return new JsonObject { ["type"] = type, ["object"] = ProtobufBody.Decode(message.ReadBytes().Span, schema) };
    }

    private async Task ReadAllAsync(Func<Task<JsonNode?>> read)
    {
        try
        {
            while (await read() is { } change)
                _events.Writer.TryWrite($"{change["type"]} {change["object"]!["code"] ?? change["object"]!["metadata"]!["name"]}".Trim());
            _events.Writer.TryWrite("end");
        }
        catch (Exception e)
        {
            _events.Writer.TryWrite(e is IOException or WebSocketException ? "reset" : e.ToString());
        }
    }
}
