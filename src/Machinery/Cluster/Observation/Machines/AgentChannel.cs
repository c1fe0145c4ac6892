using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>Either end of a connection to an agent. A message is its length in four bytes, followed by JSON. It is not HTTP, because a web
/// server would take several megabytes of every machine while nobody asks. All failures are an <see cref="IOException"/>.</summary>
/// <param name="stream">Stays open.</param>
public sealed class AgentChannel(Stream stream)
{
    private const int MaxMessage = 1 << 20;

    public Task SendAsync(AgentRequest request, CancellationToken cancellationToken) =>
        SendAsync(request, AgentJson.Default.AgentRequest, cancellationToken);

    public Task SendAsync(AgentReply reply, CancellationToken cancellationToken) =>
        SendAsync(reply, AgentJson.Default.AgentReply, cancellationToken);

    public Task<AgentRequest> ReceiveRequestAsync(CancellationToken cancellationToken) =>
        ReceiveAsync(AgentJson.Default.AgentRequest, cancellationToken);

    public Task<AgentReply> ReceiveReplyAsync(CancellationToken cancellationToken) =>
        ReceiveAsync(AgentJson.Default.AgentReply, cancellationToken);

    private async Task SendAsync<T>(T message, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        byte[] frame = [0, 0, 0, 0, .. JsonSerializer.SerializeToUtf8Bytes(message, type)];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        await stream.WriteAsync(frame, cancellationToken).ConfigureAwait(false);
    }

    private async Task<T> ReceiveAsync<T>(JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        var header = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
        var length = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (length > MaxMessage) throw new IOException($"a message of {length} bytes is too large");
        var json = new byte[length];
        await stream.ReadExactlyAsync(json, cancellationToken).ConfigureAwait(false);
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new IOException("the message is empty");
        }
        catch (JsonException e)
        {
            throw new IOException($"the message is not valid: {e.Message}", e);
        }
    }
}
