using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Closes the upgraded connection of an exec, attach or port-forward when no byte has passed in either direction for a time.
/// The pings of a client count as traffic.</summary>
internal sealed class IdleStreams(TimeSpan timeout, TimeProvider time)
{
    /// <summary>The size of the empty frame with which this server keeps a WebSocket alive. It does not count as traffic.</summary>
    private const int KeepAliveBytes = 2;

    /// <summary>Timers do not support much more.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(49);

    private readonly TimeSpan _timeout = timeout < MaxTimeout ? timeout : MaxTimeout;

    public async Task ServeAsync(HttpContext http, RequestDelegate next)
    {
        if (_timeout == TimeSpan.Zero || http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            await next(http);
            return;
        }
        await using var timer = time.CreateTimer(_ => http.Abort(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        http.Features.Set<IHttpUpgradeFeature>(new WatchedUpgrade(upgrade, () => timer.Change(_timeout, Timeout.InfiniteTimeSpan)));
        await next(http);
    }

    private sealed class WatchedUpgrade(IHttpUpgradeFeature inner, Action onTraffic) : IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => inner.IsUpgradableRequest;

        public async Task<Stream> UpgradeAsync()
        {
            var stream = await inner.UpgradeAsync();
            onTraffic();
            return new WatchedStream(stream, onTraffic);
        }
    }

    private sealed class WatchedStream(Stream inner, Action onTraffic) : Stream
    {
        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var length = await inner.ReadAsync(buffer, cancellationToken);
            onTraffic();
            return length;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await inner.WriteAsync(buffer, cancellationToken);
            if (buffer.Length > KeepAliveBytes) onTraffic();
        }

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

        public override void Flush() => inner.Flush();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            if (disposing) inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
