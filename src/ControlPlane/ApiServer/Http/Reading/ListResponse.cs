using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>
/// Writes a list as the response. A large list is streamed in every format, so it is never in memory as a whole.
/// </summary>
public static class ListResponse
{
    /// <summary>
    /// Indented JSON and YAML need several times the size of the list in memory. Larger lists are sent as compact JSON, which is also valid
    /// YAML.
    /// </summary>
    private const int WholeBytes = 1024 * 1024;

    public static async ValueTask WriteAsync(ApiRequest request, ResponseFormat format, ListPage page, IProtobufCache? cache = null,
        int piecesPerSend = 1)
    {
        ObjectResponse.AddWarnings(request.Http, request.Context);
        var printer = format.Form == ObjectForm.Table ? request.Resource.Printer.ForList(page.Items) : null;
        var writer = new ObjectWriter(request.Resource, format, ObjectResponse.Include(request.Http), request.Context.Time, printer);
        long size = page.Items.Sum(i => (long)i.JsonLength + 1);
        if (request.Context.Audit is { } audit && audit.TakesResponse(size))
            audit.SetResponse(Whole(writer, page, size));
        if (format.Protobuf)
        {
            var form = format.Form.InProtobuf(request.Resource.Schema);
            cache = format.Form == ObjectForm.Full ? cache : null;
            long? itemBytes = cache is null ? null : await cache.PrepareAsync(form, page.Items, request.Aborted);
            await SendAsync(request, format, page, InProtobuf(form, page, cache, itemBytes), piecesPerSend);
            return;
        }
        if (size > (format.Yaml || format.Pretty ? WholeBytes : BodySender.PieceBytes))
        {
            byte[] head = writer.ListHead(page.Revision, page.Continue, page.Remaining);
            var parts = new Parts(head, (output, obj, isFirst) => writer.WriteItem(output, obj.Json, isFirst),
                (byte[])[.. ObjectWriter.ListEnd, (byte)'\n'], size - 1, format.Form == ObjectForm.Full);
            await SendAsync(request, format, page, parts, piecesPerSend);
            return;
        }
        await BodyWriter.WriteAsync(request.Http, StatusCodes.Status200OK, format, Whole(writer, page, size));
    }

    private static ReadOnlyMemory<byte> Whole(ObjectWriter writer, ListPage page, long size)
    {
        var buffer = new ArrayBufferWriter<byte>((int)size + 512);
        writer.WriteList(buffer, page.Items, page.Revision, page.Continue, page.Remaining);
        return buffer.WrittenMemory;
    }

    /// <summary>The length of a list precedes its items. Without a cache, they are encoded twice instead of being kept.</summary>
    private static Parts InProtobuf(ProtobufForm form, ListPage page, IProtobufCache? cache, long? itemBytes)
    {
        var item = new MessageBuffer();
        long size = itemBytes ?? page.Items.Sum(i => (long)Encode(i).Length);
        var metadata = new ListMeta
        {
            ResourceVersion = page.Revision.ToString(CultureInfo.InvariantCulture),
            Continue = page.Continue,
            RemainingItemCount = page.Remaining,
        };
        return new Parts(form.ListHead(metadata, size), (output, obj, _) => output.Write(Encode(obj).Span), default, size, IsExact: true);

        ReadOnlyMemory<byte> Encode(StoredObject obj)
        {
            if (cache?.Find(form, obj) is { } kept)
                return kept;
            item.Clear();
            form.WriteItem(item, obj.Json);
            return item.Written;
        }
    }

    private static async Task SendAsync(ApiRequest request, ResponseFormat format, ListPage page, Parts parts, int piecesPerSend)
    {
        HttpContext http = request.Http;
        http.Response.StatusCode = StatusCodes.Status200OK;
        http.Response.ContentType = format.ContentType;
        var packed = new MemoryStream();
        using GZipStream? gzip = parts.ItemBytes >= BodyWriter.CompressFrom && BodyWriter.AcceptsGzip(http.Request)
            ? BodyWriter.Compressor(http.Response, packed)
            : null;
        if (gzip is null && parts.IsExact)
            http.Response.ContentLength = parts.Head.Length + parts.ItemBytes + parts.End.Length;
        var piece = new ArrayBufferWriter<byte>((int)Math.Min(parts.ItemBytes + 512, BodySender.PieceBytes));
        piece.Write(parts.Head.Span);
        int pieces = 0;
        for (int i = 0; i < page.Items.Count; i++)
        {
            http.RequestAborted.ThrowIfCancellationRequested();
            StoredObject obj = page.Items[i];
            if (piece.WrittenCount + obj.JsonLength >= BodySender.PieceBytes) // what is beyond a piece would need its own send
                await FlushAsync(isLast: false);
            parts.WriteItem(piece, obj, i == 0);
        }
        piece.Write(parts.End.Span);
        await FlushAsync(isLast: true);

        async ValueTask FlushAsync(bool isLast)
        {
            ReadOnlyMemory<byte> body = piece.WrittenMemory;
            if (gzip is not null)
            {
                gzip.Write(body.Span);
                if (isLast)
                    gzip.Dispose();
                body = packed.GetBuffer().AsMemory(0, (int)packed.Length);
            }
            request.Context.Trace?.StreamedBytes += body.Length;
            await SendPieceAsync(http, body, waits: isLast || pieces++ % piecesPerSend == 0);
            packed.SetLength(0);
            piece.ResetWrittenCount();
        }
    }

    /// <param name="waits">Must be true for the first piece: once something is buffered, no error can be sent instead.</param>
    private static ValueTask SendPieceAsync(HttpContext http, ReadOnlyMemory<byte> piece, bool waits)
    {
        if (waits || piece.Length > BodySender.PieceBytes)
            return BodySender.SendAsync(http, piece);
        BodySender.Reserve(http.Response.BodyWriter, piece.Length);
        http.Response.BodyWriter.Write(piece.Span);
        return default;
    }

    /// <summary>What a streamed list consists of.</summary>
    /// <param name="WriteItem">Gets an object, and whether it is the first.</param>
    /// <param name="ItemBytes">The length of all items; an estimate unless <paramref name="IsExact"/>.</param>
    private sealed record Parts(
        ReadOnlyMemory<byte> Head, Action<IBufferWriter<byte>, StoredObject, bool> WriteItem, ReadOnlyMemory<byte> End,
        long ItemBytes, bool IsExact);
}
