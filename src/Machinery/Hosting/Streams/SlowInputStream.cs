namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>A connection that pauses before each read. A WebSocket handles pings and pongs without returning to its reader, so only its
/// stream can limit them.</summary>
internal sealed class SlowInputStream(Stream inner, TimeSpan pause) : StreamFilter(inner)
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await Task.Delay(pause, cancellationToken).ConfigureAwait(false);
        return await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
    }
}
