using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Http;

public class ListResponseTests
{
    private const int Items = 200;
    private const int ItemBytes = 50_000;
    private const string Meta = "g=meta.k8s.io;v=v1";

    [Theory]
    [InlineData("application/json", "items")]
    [InlineData("application/json", "items", "?pretty=true")]
    [InlineData("application/yaml", "items")]
    [InlineData("application/json;as=PartialObjectMetadataList;" + Meta, "items")]
    [InlineData("application/json;as=Table;" + Meta, "rows", "?includeObject=Object")]
    [InlineData("application/json;as=Table;" + Meta, "rows", "?includeObject=Object", "gzip")]
    [InlineData("application/json", "items", "", "gzip")]
    public async Task A_large_list_is_sent_piece_by_piece_in_every_form(string accept, string member, string query = "",
        string encoding = "")
    {
        using var sent = new Pieces();
        await AnswerAsync(sent, Items, accept, query, encoding);

        Assert.InRange(sent.Largest, 1, 3 * ItemBytes);
        sent.Position = 0;
        using Stream body = encoding == "gzip" ? new GZipStream(sent, CompressionMode.Decompress) : sent;
        Assert.Equal(Items, JsonNode.Parse(body)![member]!.AsArray().Count);
    }

    [Theory]
    [InlineData("application/json", "?pretty=true", "{\n  \"kind\": \"ConfigMapList\"")]
    [InlineData("application/yaml", "", "kind: ConfigMapList\n")]
    [InlineData("application/json", "", "{\"kind\":\"ConfigMapList\"")]
    public async Task A_small_list_has_the_form_asked_for(string accept, string query, string start)
    {
        using var sent = new Pieces();
        await AnswerAsync(sent, 3, accept, query, "");
        Assert.StartsWith(start, Encoding.UTF8.GetString(sent.ToArray()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("gzip")]
    public async Task A_large_list_is_sent_piece_by_piece_in_protobuf(string encoding)
    {
        using var sent = new Pieces();
        await AnswerAsync(sent, Items, ProtobufBody.MediaType, "", encoding);

        Assert.InRange(sent.Largest, 1, 3 * ItemBytes);
        sent.Position = 0;
        using Stream body = encoding == "gzip" ? new GZipStream(sent, CompressionMode.Decompress) : sent;
        using var plain = new MemoryStream();
        await body.CopyToAsync(plain);
        JsonObject list = ProtobufBody.Decode(plain.ToArray(), SchemaRegistry.For<ConfigMapList>());
        Assert.Equal(("ConfigMapList", "5"), ((string?)list["kind"], (string?)list["metadata"]!["resourceVersion"]));
        Assert.Equal(Enumerable.Range(0, Items).Select(i => $"c{i}"),
            list["items"]!.AsArray().Select(i => (string)i!["metadata"]!["name"]!));
    }

    [Fact]
    public async Task A_list_of_many_objects_sends_several_pieces_at_once()
    {
        using var sent = new Pieces();
        await AnswerAsync(sent, 17_000, "application/json", "", "", itemBytes: 100);

        long pieces = sent.Length / BodySender.PieceBytes;
        Assert.InRange(sent.Flushes, pieces / 4, pieces / 2);
        Assert.Equal(17_000, JsonNode.Parse(sent.ToArray())!["items"]!.AsArray().Count);
    }

    [Fact]
    public async Task An_error_does_not_keep_the_encoding_of_the_list()
    {
        var http = new DefaultHttpContext { Response = { Headers = { ContentEncoding = "gzip" } } };

        await ObjectResponse.WriteErrorAsync(http, ApiErrors.Timeout("too slow"));

        Assert.Equal(0, http.Response.Headers.ContentEncoding.Count);
    }

    private static async Task AnswerAsync(Pieces sent, int items, string accept, string query, string encoding, int itemBytes = ItemBytes)
    {
        var http = new DefaultHttpContext();
        http.Request.Headers.Accept = accept;
        http.Request.Headers.AcceptEncoding = encoding;
        http.Request.QueryString = new QueryString(query);
        http.Response.Body = sent;
        var request = new ApiRequest(http, default, Requests.Context(new InMemoryObjects(), "", "configmaps", "list"), []);
        string text = Convert.ToHexString(new byte[itemBytes / 2]);
        StoredObject[] page = [.. Enumerable.Range(0,
            items).Select(i => StoredObjects.ConfigMap("default", $"c{i}", labels: $$"""{"a":"{{text}}"}"""))];
        await ListResponse.WriteAsync(request, request.Format(forms: true), new ListPage(page, 5, null, null),
            piecesPerSend: ListPace.PiecesPerSend(items));
        await http.Response.CompleteAsync();
    }

    /// <summary>Records the body and its largest single write.</summary>
    private sealed class Pieces : MemoryStream
    {
        public int Largest { get; private set; }

        public int Flushes { get; private set; }

        public override void Flush() => Flushes++;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Largest = Math.Max(Largest, buffer.Length);
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
