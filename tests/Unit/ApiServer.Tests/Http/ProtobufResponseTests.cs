using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class ProtobufResponseTests
{
    [Fact]
    public void Every_member_of_every_kind_is_read_as_it_was_written() => Assert.All(ResourceTable.All.Select(r => r.Type), type =>
    {
        var full = (JsonObject)Sample(type.Schema!, [])!;
        (full["apiVersion"], full["kind"]) = (type.ApiVersion, type.Kind);

        JsonObject read = ProtobufBody.Decode(ProtobufForm.Of(type.Schema!).Encode(ObjectJson.ToBytes(full)).Span, type.Schema!);

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(full.ToJsonString()), JsonNode.Parse(read.ToJsonString())), read.ToJsonString());
        var form = ProtobufForm.Of(type.Schema!);
        Assert.Equal(form.Item(ObjectJson.ToBytes(full)), form.Item(Respelled(full)));
    });

    [Theory]
    [InlineData("""{"items":{"type":"a"}}""", "C201050A032A0161")]
    [InlineData("""{"additionalProperties":{"type":"a"}}""", "F20107080112032A0161")]
    [InlineData("""{"additionalProperties":false}""", "F201020800")]
    [InlineData("""{"default":[1],"maxLength":-1}""", "42050A035B315D68FFFFFFFFFFFFFFFFFF01")]
    public void Schemas_have_the_messages_that_Go_has_for_them(string json, string hex)
    {
        var output = new MessageBuffer();
        ProtobufWriter.Write(output, 1, Encoding.UTF8.GetBytes(json), SchemaRegistry.For<JSONSchemaProps>());

        Assert.Equal(hex, Convert.ToHexString(output.Written.Span[2..]));
        Assert.Equal(json, ProtobufReader.Read(Convert.FromHexString(hex), SchemaRegistry.For<JSONSchemaProps>()).ToJsonString());
    }

    [Theory]
    [InlineData("""{"storageClassName":"","volumeName":""}""", """{"storageClassName":""}""")]
    [InlineData("""{"unknown":{"a":[1]},"accessModes":{"a":1},"selector":null,"volumeName":"v"}""", """{"volumeName":"v"}""")]
    public void What_has_no_form_in_protobuf_is_left_out(string spec, string expected)
    {
        SchemaNode schema = SchemaRegistry.For<PersistentVolumeClaim>();
        ReadOnlyMemory<byte> body = ProtobufForm.Of(schema).Encode(Encoding.UTF8.GetBytes($$"""{"spec":{{spec}} }"""));
        Assert.Equal(expected, ProtobufBody.Decode(body.Span, schema)["spec"]!.ToJsonString());
    }

    [Fact]
    public async Task A_watch_is_a_stream_of_frames()
    {
        using var sent = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Headers = { Accept = ProtobufBody.MediaType } }, Response = { Body = sent } };
        var request = new ApiRequest(http, default, Requests.Context(new InMemoryObjects(), "", "configmaps", "watch"), []);
        var stream = new WatchStream(request, request.Format(forms: true));

        stream.Begin();
        await stream.WriteAsync(new WatchItem(WatchItemType.Added, StoredObjects.ConfigMap("default", "c"), 1));
        stream.WriteBookmark(7, initialEventsEnd: true);
        stream.WriteError(ApiErrors.BadRequest("no"));
        await stream.FlushAsync();

        Assert.Equal("application/vnd.kubernetes.protobuf;stream=watch", http.Response.ContentType);
        using var frames = new BinaryReader(new MemoryStream(sent.ToArray()));
        Assert.Equal("c", Next<ConfigMap>("ADDED")["metadata"]!["name"]!.ToString());
        Assert.Equal("""{"resourceVersion":"7","annotations":{"k8s.io/initial-events-end":"true"}}""",
            Next<ConfigMap>("BOOKMARK")["metadata"]!.ToJsonString());
        Assert.Equal("400", Next<Status>("ERROR")["code"]!.ToString());

        JsonObject Next<T>(string type)
        {
            using var frame = new CodedInputStream(frames.ReadBytes(BinaryPrimitives.ReadInt32BigEndian(frames.ReadBytes(4))));
            Assert.Equal((0x0Au, type, 0x12u), (frame.ReadTag(), frame.ReadString(), frame.ReadTag()));
            frame.ReadLength();
            Assert.Equal(0x0Au, frame.ReadTag());
            return ProtobufBody.Decode(frame.ReadBytes().Span, SchemaRegistry.For<T>());
        }
    }

    /// <summary>The same document with spaces and escapes, which another program may have stored.</summary>
    private static byte[] Respelled(JsonObject document) =>
        Encoding.UTF8.GetBytes(document.ToJsonString().Replace("\"name\":", " \"n\\u0061me\"\t: ", StringComparison.Ordinal));

    /// <summary>A value in which every member is set; null where a type contains itself.</summary>
    private static JsonNode? Sample(SchemaNode node, string[] above) => node.Type switch
    {
        SchemaType.Object when above.Contains(node.GoName) => null,
        SchemaType.Object => new JsonObject(node.Fields.Where(f => f.Number > 0 || node.Kind is null)
            .Select(f => KeyValuePair.Create(f.Name, Sample(f.Node, [.. above, node.GoName]))).Where(m => m.Value is not null)),
        SchemaType.Map => Sample(node.Element!, above) is { } value ? new JsonObject { ["key"] = value } : null,
        SchemaType.List => Sample(node.Element!, above) is { } item ? new JsonArray(item) : null,
        SchemaType.String => "a \"quoted\" é",
        SchemaType.Integer => -300,
        SchemaType.Number => 1.5,
        SchemaType.Boolean => true,
        SchemaType.Bytes => "AQID",
        SchemaType.Quantity => "1Gi",
        SchemaType.IntOrString => above.Length % 2 == 0 ? "http" : JsonValue.Create(80),
        SchemaType.Time => "2026-01-02T03:04:05Z",
        SchemaType.MicroTime => "2026-01-02T03:04:05.000006Z",
        _ => node.ApiName == UntypedValues.SubresourceStatus ? [] : new JsonObject { ["any"] = 1 },
    };
}
