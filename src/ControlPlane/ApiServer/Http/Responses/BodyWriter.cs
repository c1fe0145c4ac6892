using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Http.Responses;

/// <summary>Writes a response body, compressed if it is large. JSON is indented or converted to YAML if the format says so; protobuf
/// is encoded by the caller.</summary>
public static class BodyWriter
{
    public const int CompressFrom = 128 * 1024;

    private const int IndentationBytes = 2 * 1024 * 1024;

    private static readonly byte[] Newline = [(byte)'\n'];

    /// <summary>Every body but protobuf ends with a newline, as in Kubernetes.</summary>
    /// <param name="kindFirst">Whether JSON is to begin with <c>kind</c> and <c>apiVersion</c>.</param>
    public static ValueTask WriteAsync(HttpContext http, int status, ResponseFormat format, ReadOnlyMemory<byte> json,
        bool kindFirst = false)
    {
        if (!format.Protobuf)
            AuditedRequest.Of(http)?.SetResponse(json);
        ReadOnlyMemory<byte>[] body = format.Protobuf ? [json] : Text(json, format, kindFirst && !format.Yaml);
        HttpResponse response = http.Response;
        response.StatusCode = status;
        response.ContentType = format.ContentType;
        if (LengthOf(body) >= CompressFrom && AcceptsGzip(http.Request))
            body = [Compress(response, body)];
        response.ContentLength = LengthOf(body);
        if (HttpMethods.IsHead(http.Request.Method))
            return default;
        return SendAsync(http, body);
    }

    public static bool AcceptsGzip(HttpRequest request) =>
        request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.OrdinalIgnoreCase);

    /// <summary>Sets the headers of a compressed body. The stream compresses into <paramref name="packed"/>.</summary>
    public static GZipStream Compressor(HttpResponse response, Stream packed)
    {
        MarkAsGzip(response);
        return new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true);
    }

    public static void MarkAsGzip(HttpResponse response)
    {
        response.Headers.ContentEncoding = "gzip";
        response.Headers.Vary = "Accept-Encoding";
    }

    /// <summary>Adds one <c>Warning: 299</c> header, in UTF-8. It has no characters that would control the client's terminal.</summary>
    public static void Warn(HttpContext http, string text)
    {
        string quoted = text.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace('\n', ' ');
        char[] printable =
            [.. quoted.Select(c => char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format ? '?' : c)];
        http.Response.Headers.Append(HeaderNames.Warning, $"299 - \"{Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(printable))}\"");
    }

    /// <summary>Each character of a warning stands for one byte, as in the warnings that are read from aggregated servers.
    /// For HTTP/1.1, Kestrel passes an empty name when it writes this header.</summary>
    public static Encoding? EncodingOf(string header) => header is "" or "Warning" ? Encoding.Latin1 : null;

    private static ReadOnlyMemory<byte>[] Text(ReadOnlyMemory<byte> json, ResponseFormat format, bool kindFirst)
    {
        ReadOnlyMemory<byte>[] parts = kindFirst ? KindFirst.Parts(json) : [json];
        if ((format.Yaml || format.Pretty) && MayBeIndented(json.Span))
            return [Reformat(kindFirst ? Join(parts) : json, format.Yaml)];
        return json.Span.EndsWith(Newline) ? parts : [.. parts, Newline];
    }

    private static int LengthOf(ReadOnlyMemory<byte>[] parts) => parts.Sum(part => part.Length);

    private static ReadOnlyMemory<byte> Join(ReadOnlyMemory<byte>[] parts)
    {
        var whole = new ArrayBufferWriter<byte>(LengthOf(parts));
        foreach (ReadOnlyMemory<byte> part in parts)
            whole.Write(part.Span);
        return whole.WrittenMemory;
    }

    private static async ValueTask SendAsync(HttpContext http, ReadOnlyMemory<byte>[] parts)
    {
        BodySender.Reserve(http.Response.BodyWriter, LengthOf(parts));
        foreach (ReadOnlyMemory<byte> part in parts)
            await BodySender.WriteAsync(http, part);
        await BodySender.FlushAsync(http);
    }

    /// <summary>Indentation can make a deep object 250 times as large, and the result is kept until the client has read it. Such an
    /// object is sent as compact JSON, which is also valid YAML.</summary>
    private static bool MayBeIndented(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = JsonLimits.ReaderDepth });
        long added = 0;
        while (added <= IndentationBytes && reader.Read())
        {
            // YAML indents each line of a text. Its line breaks are escaped in JSON, or begin with one of these bytes.
            int lines = reader.TokenType == JsonTokenType.PropertyName ? 0 : 1;
            added += 2L * reader.CurrentDepth * (lines + reader.ValueSpan.CountAny((byte)'\\', (byte)0xC2, (byte)0xE2));
        }

        return added <= IndentationBytes;
    }

    internal static byte[] Reformat(ReadOnlyMemory<byte> json, bool asYaml)
    {
        // This takes much longer than parsing alone, so it does not use the turns that writes need.
        return json.Length > LongWork.LargeTextBytes
            ? LongWork.Printing.InTurn(LongWork.NamespaceOf(json.Span), () => LongWork.Parse(null, Print))
            : Print();

        byte[] Print() => asYaml ? Encoding.UTF8.GetBytes(YamlText.From(json)) : Indent(json);
    }

    private static byte[] Indent(ReadOnlyMemory<byte> json)
    {
        using var document = JsonDocument.Parse(json, ApiJson.ReadingDocuments);
        var buffer = new ArrayBufferWriter<byte>(json.Length * 2);
        using (var writer = new Utf8JsonWriter(buffer, JsonText.Indented))
            document.WriteTo(writer);
        buffer.Write("\n"u8);
        return buffer.WrittenSpan.ToArray();
    }

    private static byte[] Compress(HttpResponse response, ReadOnlyMemory<byte>[] body)
    {
        var packed = new MemoryStream(LengthOf(body) / 4);
        using (GZipStream gzip = Compressor(response, packed))
        {
            foreach (ReadOnlyMemory<byte> part in body)
                gzip.Write(part.Span);
        }
        return packed.ToArray();
    }
}
