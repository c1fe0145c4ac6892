using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Types.Metrics;
using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Metrics.Protections;

/// <summary>A JSON response made of shared parts, which are copied only as fast as the client reads them.</summary>
internal sealed class ResponseBody(IEnumerable<ReadOnlyMemory<byte>> parts)
{
    private const int FlushBytes = 16 * 1024;

    /// <summary>A slow client keeps the metrics of an old scrape in memory.</summary>
    private static readonly Limit WriteTime = new("metrics-response-time", 30, "seconds")
    {
        Rule = "The time in which a client must read a response of the metrics server. After that, the response is aborted.",
        InKubernetes = "The request times out after 60 seconds.",
    };

    private static readonly byte[] Comma = [.. ","u8];

    public static ResponseBody One(string kind, byte[] json) => new([Start(kind), json.AsMemory(1)]);

    public static ResponseBody List(string kind, IEnumerable<byte[]> items) => new(ListParts(kind, [.. items]));

    public async Task WriteAsync(HttpContext http, int code)
    {
        http.Response.StatusCode = code;
        http.Response.ContentType = "application/json";
        http.Response.ContentLength = parts.Sum(p => (long)p.Length);
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(WriteTime.Max));
        await using var abort = timeout.Token.Register(() =>
        {
            WriteTime.Reached();
            http.Abort();
        });
        await http.Response.StartAsync(http.RequestAborted);
        var writer = http.Response.BodyWriter;
        foreach (var part in parts)
        {
            writer.Write(part.Span);
            if (writer.UnflushedBytes >= FlushBytes) await writer.FlushAsync(http.RequestAborted);
        }

        await writer.FlushAsync(http.RequestAborted);
    }

    private static byte[] Start(string kind) =>
        Encoding.UTF8.GetBytes($$"""{"kind":"{{kind}}","apiVersion":"{{NodeMetrics.ApiVersion}}",""");

    private static IEnumerable<ReadOnlyMemory<byte>> ListParts(string kind, byte[][] items)
    {
        yield return Start(kind);
        yield return "\"metadata\":{},\"items\":["u8.ToArray();
        foreach (var (index, item) in items.Index())
        {
            if (index > 0) yield return Comma;
            yield return item;
        }

        yield return "]}"u8.ToArray();
    }
}
