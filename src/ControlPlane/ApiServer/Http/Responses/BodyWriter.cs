using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Inline;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema.Yaml;

namespace MiniKube.ControlPlane.ApiServer.Http.Responses;

/// <summary>Writes a response body, compressed if it is large. JSON is indented or converted to YAML if the format says so; protobuf
/// is encoded by the caller.</summary>
public static class BodyWriter
{
    public const int CompressFrom = 128 * 1024;

    private const int IndentationBytes = 2 * 1024 * 1024;

    public static ValueTask WriteAsync(HttpContext http, int status, ResponseFormat format, ReadOnlyMemory<byte> json)
    {
        if (!format.Protobuf)
            AuditedRequest.Of(http)?.SetResponse(json);
        if ((format.Yaml || format.Pretty) && !format.Protobuf && MayBeIndented(json.Span))
            json = Reformat(json, format.Yaml);
        HttpResponse response = http.Response;
        response.StatusCode = status;
        response.ContentType = format.ContentType;
        if (json.Length >= CompressFrom && AcceptsGzip(http.Request))
            json = Compress(response, json);
        response.ContentLength = json.Length;
        if (HttpMethods.IsHead(http.Request.Method))
            return default;
        return BodySender.SendAsync(http, json);
    }

    public static bool AcceptsGzip(HttpRequest request) =>
        request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.OrdinalIgnoreCase);

    /// <summary>Sets the headers of a compressed body. The stream compresses into <paramref name="packed"/>.</summary>
    public static GZipStream Compressor(HttpResponse response, Stream packed)
    {
        response.Headers.ContentEncoding = "gzip";
        response.Headers.Vary = "Accept-Encoding";
        return new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true);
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

    /// <summary>Indentation can make a deep object 250 times as large, and the result is kept until the client has read it. Such an
    /// object is sent as compact JSON, which is also valid YAML.</summary>
    private static bool MayBeIndented(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = ApiLimits.ReaderDepth });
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

    private static byte[] Compress(HttpResponse response, ReadOnlyMemory<byte> body)
    {
        var packed = new MemoryStream(body.Length / 4);
        using (GZipStream gzip = Compressor(response, packed))
            gzip.Write(body.Span);
        return packed.ToArray();
    }
}
