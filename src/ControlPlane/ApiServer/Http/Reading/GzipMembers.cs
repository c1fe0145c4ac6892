using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>Compresses the body of a watch. As in Kubernetes, each flush sends one complete gzip member, so a client can read every
/// event at once, and an idle watch holds no compressor.</summary>
internal sealed class GzipMembers(PipeWriter body) : PipeWriter
{
    private readonly Pipe _plain = new(new PipeOptions(pauseWriterThreshold: 0, useSynchronizationContext: false));

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _plain.Writer.UnflushedBytes;

    public override void Advance(int bytes) => _plain.Writer.Advance(bytes);

    public override Memory<byte> GetMemory(int sizeHint = 0) => _plain.Writer.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => _plain.Writer.GetSpan(sizeHint);

    public override void CancelPendingFlush() => body.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => body.Complete(exception);

    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        await _plain.Writer.FlushAsync(cancellationToken);
        if (_plain.Reader.TryRead(out var read))
        {
            body.Write(Compress(read.Buffer).Span);
            _plain.Reader.AdvanceTo(read.Buffer.End);
        }

        return await body.FlushAsync(cancellationToken);
    }

    private static ReadOnlyMemory<byte> Compress(ReadOnlySequence<byte> plain)
    {
        var member = new MemoryStream();
        using (var gzip = new GZipStream(member, CompressionLevel.Fastest, leaveOpen: true))
        {
            foreach (var segment in plain)
                gzip.Write(segment.Span);

            // Go's reader holds back the data of a member's last block until the next member begins, so that block must be empty.
            gzip.Flush();
        }

        return member.GetBuffer().AsMemory(0, (int)member.Length);
    }
}

/// <summary>Makes <see cref="GzipMembers"/> the body of a response.</summary>
internal sealed class GzipBodyFeature(IHttpResponseBodyFeature body) : IHttpResponseBodyFeature
{
    public PipeWriter Writer { get; } = new GzipMembers(body.Writer);

    public Stream Stream => Writer.AsStream(leaveOpen: true);

    public void DisableBuffering() => body.DisableBuffering();

    public Task StartAsync(CancellationToken cancellationToken = default) => body.StartAsync(cancellationToken);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public Task CompleteAsync() => body.CompleteAsync();
}
