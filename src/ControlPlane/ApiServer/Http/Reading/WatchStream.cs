using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>The frames of one watch connection. Objects are written as the cached bytes: nothing is encoded per watcher, unless it
/// requested a Table, only metadata, or protobuf without a <paramref name="cache"/>.</summary>
internal sealed class WatchStream(ApiRequest request, ResponseFormat format, ObjectFilter? filter = null,
    IncludeObject include = IncludeObject.Metadata, IProtobufCache? cache = null)
{
    private readonly PipeWriter _output = request.Http.Response.BodyWriter;
    private readonly ObjectWriter _writer = new(request.Resource, format, include, request.Context.Time);
    private readonly ProtobufForm? _protobuf = format.Protobuf ? format.Form.InProtobuf(request.Resource.Schema) : null;
    private bool _columnsSent;

    public string Connection => request.Http.Connection.Id;

    public bool SkipsConversion { get; } = request.SkipsConversion(format);

    /// <summary>Whether the events that are being written are the initial ones, which list the objects.</summary>
    public bool IsListing { get; set; }

    public bool IsOpen => !request.Aborted.IsCancellationRequested;

    /// <summary>The revision up to which the client has received all events.</summary>
    public long LastRevision { get; private set; }

    public void Begin()
    {
        HttpResponse response = request.Http.Response;
        response.StatusCode = StatusCodes.Status200OK;
        response.ContentType = format.Protobuf ? $"{ProtobufBody.MediaType};stream=watch" : "application/json";
        response.Headers.CacheControl = "no-cache, private";
    }

    /// <param name="isInterrupted">Whether to return although there are more events. A slow client's queue is never empty.</param>
    public async Task SendQueuedAsync(IWatchEvents watcher, Func<bool> isInterrupted)
    {
        BodySender.Reserve(_output, watcher.QueuedBytes + (watcher.QueuedBytes / 16)); // with room for each event's envelope
        while (watcher.TryRead(out WatchItem item))
        {
            await WriteAsync(item);
            if (isInterrupted() && !watcher.IsEmpty)
                break;
        }
        await FlushAsync();
    }

    public async ValueTask WriteAsync(WatchItem item)
    {
        request.Aborted.ThrowIfCancellationRequested(); // nothing is flushed any more, so the events would pile up
        if (item.Type == WatchItemType.Bookmark)
        {
            WriteBookmark(item.Revision, initialEventsEnd: false);
            return;
        }
        if (item.Type == WatchItemType.Deleted && item.Revision < item.Object!.ResourceVersion && request.Context.IsStrict)
            item = item with { Object = ObjectCodec.AtRevision(item.Object, item.Revision) };
        if (filter is { NeedsConversion: true })
        {
            if (await SelectAsync(item, filter) is not { } selected)
                return;
            item = selected;
        }
        await item.Object!.LoadAsync().WaitAsync(request.Aborted);
        StoredObject served = SkipsConversion ? item.Object : await request.Resource.ToServedAsync(item.Object, request.Aborted);
        served = request.Projection?.Of(served) ?? served;
        bool isCopied = _protobuf is not null || format.Form != ObjectForm.Full;
        if (isCopied && served.JsonLength > BodySender.PieceBytes && request.Context.Features.Get<IEncodingScheduler>() is { } turns)
            await WriteInTurnAsync(turns, item, served);
        else
            await WriteAsync(item, served);
    }

    /// <summary>Waiting for a turn counts as waiting for the client, because the user's other watches keep their turns while their
    /// clients do not read.</summary>
    private Task WriteInTurnAsync(IEncodingScheduler turns, WatchItem item, StoredObject served) => AdmittedRequest.WaitForClientAsync(
        request.Http, turns.EncodeAsync(() => WriteAsync(item, served), request.Aborted), request.Context.Time);

    private async ValueTask WriteAsync(WatchItem item, StoredObject served)
    {
        if (_protobuf is not null)
        {
            byte[] encoded = cache?.ItemOf(_protobuf, served, IsListing) ?? _protobuf.Item(served.Json);
            bool isSmall = encoded.Length < BodySender.PieceBytes / 4;
            WriteFrame(_protobuf, Name(item.Type), encoded.Length, isSmall ? encoded : []);
            if (!isSmall)
                await BodySender.WriteAsync(request.Http, encoded);
        }
        else if (format.Form == ObjectForm.Full && served.JsonLength < BodySender.PieceBytes / 4) // larger ones may have to be split
        {
            WriteAtOnce(Prefix(item.Type), served.Json, "}\n"u8);
        }
        else
        {
            _output.Write(Prefix(item.Type));
            if (format.Form == ObjectForm.Full)
                await BodySender.WriteAsync(request.Http, served.Json);
            else
                _writer.WriteObject(_output, served.Json, withColumns: !_columnsSent);
            _columnsSent = true;
            _output.Write("}\n"u8);
        }
        LastRevision = Math.Max(LastRevision, item.Revision);
        if (_output.UnflushedBytes >= BodySender.PieceBytes)
            await FlushAsync();
    }

    /// <summary>The event for a watcher that selects by converted fields or labels; null if there is none.</summary>
    private async ValueTask<WatchItem?> SelectAsync(WatchItem item, ObjectFilter fields)
    {
        bool now = await MatchesAsync(item.Object!);
        if (item.Change is not { } change || now == await MatchesAsync(change.Previous!))
            return now ? item : null;
        return now ? item with { Type = WatchItemType.Added } : new WatchItem(WatchItemType.Deleted, change.Left, item.Revision);

        async ValueTask<bool> MatchesAsync(StoredObject obj) =>
            fields.MatchesConverted(await request.Resource.ToServedAsync(obj, request.Aborted));
    }

    public void WriteBookmark(long revision, bool initialEventsEnd)
    {
        if (revision == 0)
            return;
        LastRevision = Math.Max(LastRevision, revision);
        string annotations = initialEventsEnd ? ",\"annotations\":{\"k8s.io/initial-events-end\":\"true\"}" : "";
        var (version, kind) = format.Form == ObjectForm.PartialMetadata
            ? (format.MetaVersion, "PartialObjectMetadata")
            : (request.Resource.GroupVersion, request.Resource.Kind);
        byte[] json = Encoding.UTF8.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"kind\":\"{kind}\",\"apiVersion\":\"{version}\",\"metadata\":{{\"resourceVersion\":\"{revision}\"{annotations}}}}}"));
        if (format.Form == ObjectForm.Table)
        {
            var table = new ArrayBufferWriter<byte>();
            _writer.WriteBookmarkTable(table, json, withColumns: !_columnsSent);
            _columnsSent = true;
            json = table.WrittenSpan.ToArray();
        }
        WriteEvent(_protobuf, "BOOKMARK", json);
    }

    public void WriteError(StatusException error) => WriteEvent(format.Protobuf ? ProtobufForm.Status : null, "ERROR", error.ToUtf8Json());

    public async ValueTask FlushAsync()
    {
        if (IsOpen)
            await BodySender.FlushAsync(request.Http);
    }

    /// <param name="form">Null for JSON.</param>
    private void WriteEvent(ProtobufForm? form, string type, byte[] json)
    {
        if (form is not null)
        {
            byte[] item = form.Item(json);
            WriteFrame(form, Encoding.UTF8.GetBytes(type), item.Length, item);
            return;
        }
        WriteAtOnce(Encoding.UTF8.GetBytes($"{{\"type\":\"{type}\",\"object\":"), json, "}\n"u8);
    }

    /// <summary>Writes an event with one call to the output, because each call takes several locks.</summary>
    private void WriteAtOnce(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> obj, ReadOnlySpan<byte> suffix)
    {
        int length = prefix.Length + obj.Length + suffix.Length;
        Span<byte> line = _output.GetSpan(length);
        if (line.Length < length) // with HTTP/1.1, Kestrel returns an unused reserved buffer even if it is too small
        {
            _output.Write(prefix);
            _output.Write(obj);
            _output.Write(suffix);
            return;
        }
        prefix.CopyTo(line);
        obj.CopyTo(line[prefix.Length..]);
        suffix.CopyTo(line[(length - suffix.Length)..]);
        _output.Advance(length);
    }

    /// <param name="item">Empty if the caller writes the <paramref name="itemBytes"/> itself.</param>
    private void WriteFrame(ProtobufForm form, ReadOnlySpan<byte> type, int itemBytes, ReadOnlySpan<byte> item)
    {
        var head = MessageBuffer.Rent();
        form.WriteEventHead(head, type, itemBytes);
        WriteAtOnce(head.Written.Span, item, []);
        head.Return();
    }

    private static ReadOnlySpan<byte> Name(WatchItemType type) => type switch
    {
        WatchItemType.Added => "ADDED"u8,
        WatchItemType.Modified => "MODIFIED"u8,
        _ => "DELETED"u8,
    };

    private static ReadOnlySpan<byte> Prefix(WatchItemType type) => type switch
    {
        WatchItemType.Added => "{\"type\":\"ADDED\",\"object\":"u8,
        WatchItemType.Modified => "{\"type\":\"MODIFIED\",\"object\":"u8,
        _ => "{\"type\":\"DELETED\",\"object\":"u8,
    };
}
