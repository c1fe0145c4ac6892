using System.IO.Pipelines;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Metrics.Protections;

namespace MiniKube.Metrics.Tests;

public sealed class ResponseBodyTests
{
    private static readonly byte[] Pod = [.. """{"window":"15s"}"""u8];

    [Theory]
    [InlineData(0)]
    [InlineData(50_000)]
    public async Task A_list_is_written_as_fast_as_it_is_read(int count) => Assert.Equal(
        count, (await ReadAsync(ResponseBody.List("PodMetricsList", Enumerable.Repeat(Pod, count))))["items"]!.AsArray().Count);

    [Fact]
    public async Task A_single_object_has_its_kind() => Assert.Equal(
        """{"kind":"PodMetrics","apiVersion":"metrics.k8s.io/v1beta1","window":"15s"}""",
        (await ReadAsync(ResponseBody.One("PodMetrics", Pod))).ToJsonString());

    private static async Task<JsonNode> ReadAsync(ResponseBody body)
    {
        var pipe = new Pipe();
        var http = new DefaultHttpContext { Response = { Body = pipe.Writer.AsStream() } };
        var writing = body.WriteAsync(http, 200);
        Assert.InRange(http.Response.BodyWriter.UnflushedBytes, 0, 32 * 1024);
        var text = new byte[http.Response.ContentLength!.Value];
        await pipe.Reader.AsStream().ReadExactlyAsync(text);
        await writing;
        return JsonNode.Parse(text)!;
    }
}
