using System.Buffers;
using System.IO.Compression;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>
/// Writes a list as the response. A large list is streamed in every format, so it needs only the memory of its largest object.
/// </summary>
public static class ListResponse
{
    /// <summary>
    /// Indented JSON and YAML need several times the size of the list in memory. Larger lists are sent as compact JSON, which is also valid
    /// YAML.
    /// </summary>
    private const int WholeBytes = 1024 * 1024;

    public static async ValueTask WriteAsync(ApiRequest request, ResponseFormat format, ListPage page)
    {
        ObjectResponse.AddWarnings(request.Http, request.Context);
        var writer = new ObjectWriter(request.Resource, format.Form, ObjectResponse.Include(request.Http), request.Context.Time);
        long size = page.Items.Sum(i => (long)i.Json.Length + 1);
        if (size > (format.Yaml || format.Pretty ? WholeBytes : BodySender.PieceBytes))
        {
            if (request.Context.Audit is { } audit && audit.TakesResponse(size))
                audit.SetResponse(Whole(writer, page, size));
            await SendAsync(request.Http, writer, format, page, size);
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

    private static async Task SendAsync(HttpContext http, ObjectWriter writer, ResponseFormat format, ListPage page, long size)
    {
        byte[] head = writer.ListHead(page.Revision, page.Continue, page.Remaining);
        http.Response.StatusCode = StatusCodes.Status200OK;
        http.Response.ContentType = format.ContentType;
        var packed = new MemoryStream();
        using GZipStream? gzip = size >= BodyWriter.CompressFrom && BodyWriter.AcceptsGzip(http.Request)
            ? BodyWriter.Compressor(http.Response, packed)
            : null;
        if (gzip is null && format.Form == ObjectForm.Full)
            http.Response.ContentLength = head.Length + size - 1 + ObjectWriter.ListEnd.Length;
        var piece = new ArrayBufferWriter<byte>(2 * BodySender.PieceBytes);
        piece.Write(head);
        for (int i = 0; i < page.Items.Count; i++)
        {
            writer.WriteItem(piece, page.Items[i].Json, i == 0);
            if (piece.WrittenCount >= BodySender.PieceBytes)
                await FlushAsync(isLast: false);
        }
        piece.Write(ObjectWriter.ListEnd);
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
            await BodySender.SendAsync(http, body);
            packed.SetLength(0);
            piece.ResetWrittenCount();
        }
    }
}
