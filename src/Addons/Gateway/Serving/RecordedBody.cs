using System.Buffers;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>The body of a request that may be sent again, to a mirror or in a retry. It is recorded while it is forwarded, so streams
/// are not delayed.</summary>
internal sealed class RecordedBody : StreamFilter
{
    private const int MaxBytes = 1024 * 1024;

    private readonly long? _length;
    private ArrayBufferWriter<byte>? _recorded = new();
    private ReadOnlyMemory<byte> _replay;
    private bool _hasEnded;

    private RecordedBody(HttpRequest request)
        : base(request.Body) => _length = BackendClients.HasBody(request.HttpContext) ? request.ContentLength : 0;

    /// <summary>Null if the body is too large, or has not been read to its end.</summary>
    public ReadOnlyMemory<byte>? Whole => _hasEnded || _recorded?.WrittenCount == _length ? _recorded?.WrittenMemory : null;

    /// <summary>Whether all that has been read can be read again.</summary>
    public bool CanRewind => _recorded is not null && _length is not > MaxBytes;

    public static RecordedBody Record(HttpRequest request)
    {
        var body = new RecordedBody(request);
        request.Body = body;
        return body;
    }

    public void Rewind() => _replay = _recorded?.WrittenMemory ?? throw new InvalidOperationException("the body is too large");

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_replay.IsEmpty) return BackendConnection.Move(ref _replay, buffer);

        var count = await base.ReadAsync(buffer, cancellationToken);
        _hasEnded |= count == 0 && !buffer.IsEmpty;
        if (_recorded?.WrittenCount + count > MaxBytes) _recorded = null;
        _recorded?.Write(buffer.Span[..count]);
        return count;
    }
}
