using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Routing;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>The input of a connection, with the bytes beyond ASCII in request lines escaped, because Kestrel refuses them. It does not
/// parse requests: <see cref="FollowAsync"/> learns from Kestrel where the next one begins.</summary>
internal sealed class RequestLines(IDuplexPipe transport) : PipeReader, IDuplexPipe
{
    private ReadOnlySequence<byte> _buffer;
    private ReadOnlySequence<byte> _escaped;
    private long _consumed;
    private long _nextRequest;

    public PipeReader Input => this;

    public PipeWriter Output => transport.Output;

    public static ConnectionDelegate Escape(ConnectionDelegate next) => connection =>
    {
        var lines = new RequestLines(connection.Transport);
        connection.Transport = lines;
        connection.Features.Set(lines);
        return next(connection);
    };

    /// <summary>The end of a chunked body is only known if it has been read. Otherwise the next request line stays as it is.</summary>
    public static async Task FollowAsync(HttpContext http, RequestDelegate next)
    {
        var lines = HttpProtocol.IsHttp2(http.Request.Protocol) ? null : http.Features.Get<RequestLines>();
        var (bodyEnd, isChunked) = (lines?._consumed + (http.Request.ContentLength ?? 0), http.Request.Headers.TransferEncoding.Count > 0);
        await next(http);
        if (lines is null) return;
        if (!isChunked) lines._nextRequest = bodyEnd!.Value;
        else if (http.Request.CheckTrailersAvailable()) lines._nextRequest = lines._consumed;
    }

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        _escaped.IsEmpty ? Inspect(await transport.Input.ReadAsync(cancellationToken)) : new ReadResult(_escaped, false, false);

    public override bool TryRead(out ReadResult result)
    {
        if (!_escaped.IsEmpty) result = new ReadResult(_escaped, false, false);
        else if (transport.Input.TryRead(out result)) result = Inspect(result);
        else return false;
        return true;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (!_escaped.IsEmpty)
        {
            _escaped = _escaped.Slice(consumed);
            return;
        }

        if (consumed.GetObject() is not null) _consumed += _buffer.Slice(0, consumed).Length;
        transport.Input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => transport.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => transport.Input.Complete(exception);

    private ReadResult Inspect(ReadResult read)
    {
        _buffer = read.Buffer;
        if (_consumed != _nextRequest || _buffer.PositionOf((byte)'\n') is not { } end) return read;
        var line = _buffer.Slice(0, _buffer.GetPosition(1, end));
        var bytes = line.IsSingleSegment ? line.FirstSpan : line.ToArray();
        if (Ascii.IsValid(bytes)) return read;
        var escaped = Encoding.ASCII.GetBytes(UrlPath.EscapeBytes(Encoding.Latin1.GetString(bytes)));
        AdvanceTo(line.End);
        _escaped = new ReadOnlySequence<byte>(escaped);
        return new ReadResult(_escaped, read.IsCanceled, false);
    }
}
