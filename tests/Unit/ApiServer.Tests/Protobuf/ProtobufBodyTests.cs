using System.Text.Json.Nodes;
using Google.Protobuf;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats;

namespace MiniKube.ApiServer.Tests.Protobuf;

public sealed class ProtobufBodyTests
{
    private static readonly string GoPod = Path.Combine(AppContext.BaseDirectory, "Protobuf", "testdata", "pod");

    [Fact]
    public void AConfigMapOfATypedClientIsRead()
    {
        byte[] metadata = Message(o => Text(o, 1, "cm"), o => Text(o, 3, "ns"), o => Bytes(o, 8, []),
            o => Bytes(o, 11, Message(e => Text(e, 1, "app"), e => Text(e, 2, "web"))));
        byte[] object1 = Message(o => Bytes(o, 1, metadata), o => Bytes(o, 2, Message(e => Text(e, 1, "k"), e => Text(e, 2, "v"))));

        JsonObject obj = ProtobufBody.Decode(Envelope("v1", "ConfigMap", object1), SchemaRegistry.For<ConfigMap>());

        Assert.Equal(
            """{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"cm","namespace":"ns","labels":{"app":"web"}},"data":{"k":"v"}}""",
            obj.ToJsonString());
    }

    [Fact]
    public void ZerosThatWereMeantStayAndThoseThatGoWritesAnywayDoNot()
    {
        byte[] spec = Message(o => Number(o, 1, 0), o => Number(o, 5, 0), o => Number(o, 7, 0));

        JsonObject obj = ProtobufBody.Decode(Envelope("apps/v1", "Deployment", Message(o => Bytes(o, 2, spec))),
            SchemaRegistry.For<Deployment>());

        Assert.Equal("""{"replicas":0}""", obj["spec"]!.ToJsonString());
    }

    [Fact]
    public void APodOfClientGoIsReadAsItsJson()
    {
        JsonObject pod = ProtobufBody.Decode(File.ReadAllBytes(GoPod + ".pb"), SchemaRegistry.For<Pod>());
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(File.ReadAllBytes(GoPod + ".json")), pod), pod.ToJsonString());
    }

    [Fact]
    public void AMessageThatEndsWithinAFieldIsRefused()
    {
        byte[] metadata = Message(o => Bytes(o, 1, Message(m => Text(m, 1, "name"), m => Number(m, 7, 300))));
        Assert.All(Enumerable.Range(1, metadata.Length - 1),
            length => Assert.Throws<DecodeException>(() => ProtobufReader.Read(metadata.AsSpan(0, length), SchemaRegistry.For<Pod>())));
    }

    [Theory]
    [InlineData("00")] // field number 0
    [InlineData("0A030A01FF")] // a name that is not UTF-8
    [InlineData("7F")] // wire type 7
    [InlineData("0AFFFFFFFFFFFFFFFFFF01")] // a negative length
    [InlineData("78FFFFFFFFFFFFFFFFFFFF01")] // a number with 11 bytes
    public void MalformedFieldsAreRefused(string hex) =>
        Assert.Throws<DecodeException>(() => ProtobufReader.Read(Convert.FromHexString(hex), SchemaRegistry.For<Pod>()));

    [Fact]
    public void UnknownFieldsOfEveryWireTypeAreSkipped() => Assert.Equal("""{"metadata":{"name":"a"}}""", ProtobufReader.Read(
        Convert.FromHexString("78AC02" + "790102030405060708" + "7A020102" + "7D01020304" + "0A030A0161"), SchemaRegistry.For<Pod>())
        .ToJsonString());

    [Fact]
    public void DepthIsLimited()
    {
        const int Not = 28;
        byte[] nested = Enumerable.Range(0, 600).Aggregate(Array.Empty<byte>(), (inner, _) => Message(o => Bytes(o, Not, inner)));
        Assert.Throws<DecodeException>(() => ProtobufReader.Read(nested, SchemaRegistry.For<JSONSchemaProps>()));
    }

    [Fact]
    public void ValuesAreCountedWhileTheyAreRead()
    {
        const byte OwnerReferences = (13 << 3) | 2;
        byte[] metadata = [.. Enumerable.Repeat<byte[]>([OwnerReferences, 0], 200_001).SelectMany(owner => owner)];
        Assert.Throws<DecodeException>(() => ProtobufReader.Read(Message(o => Bytes(o, 1, metadata)), SchemaRegistry.For<ConfigMap>()));
    }

    [Fact]
    public void UnknownFieldsCountAsValues()
    {
        byte[] message = [.. Enumerable.Repeat(Message(o => Number(o, 127, 0)), 200_001).SelectMany(field => field)];
        Assert.Throws<DecodeException>(() => ProtobufReader.Read(message, SchemaRegistry.For<ConfigMap>()));
    }

    [Theory]
    [InlineData(28)] // "not", whose field 2 is a string
    [InlineData(29)] // an entry of "properties"
    [InlineData(30)] // "additionalProperties"
    public void RepeatedEmptyFieldsCountAsValues(int parent)
    {
        byte[] fields = [.. Enumerable.Repeat(Message(o => Bytes(o, 2, [])), 200_002).SelectMany(field => field)];
        byte[] message = Message(o => Bytes(o, parent, fields));
        Assert.Throws<DecodeException>(() => ProtobufReader.Read(message, SchemaRegistry.For<JSONSchemaProps>()));
    }

    [Fact]
    public void NanosecondsHaveARange()
    {
        byte[] metadata = Message(o => Bytes(o, 8, Message(t => Number(t, 1, 253402300799), t => Number(t, 2, int.MaxValue))));
        Assert.Throws<DecodeException>(() => ProtobufReader.Read(Message(o => Bytes(o, 1, metadata)), SchemaRegistry.For<ConfigMap>()));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("k8s\0\u00ff\u00ff\u00ff")]
    public void WhatIsNoSuchBodyIsRefused(string body) =>
        Assert.True(Assert.Throws<StatusException>(
            () => ProtobufBody.Decode(System.Text.Encoding.Latin1.GetBytes(body), SchemaRegistry.For<ConfigMap>())).IsBadRequest);

    private static byte[] Envelope(string apiVersion, string kind, byte[] raw) =>
        [.. "k8s\0"u8, .. Message(o => Bytes(o, 1, Message(t => Text(t, 1, apiVersion), t => Text(t, 2, kind))), o => Bytes(o, 2, raw))];

    private static byte[] Message(params Action<CodedOutputStream>[] fields)
    {
        using var memory = new MemoryStream();
        using (var output = new CodedOutputStream(memory))
        {
            foreach (Action<CodedOutputStream> field in fields)
                field(output);
        }

        return memory.ToArray();
    }

    private static void Text(CodedOutputStream output, int field, string value)
    {
        output.WriteTag(field, WireFormat.WireType.LengthDelimited);
        output.WriteString(value);
    }

    private static void Bytes(CodedOutputStream output, int field, byte[] value)
    {
        output.WriteTag(field, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(ByteString.CopyFrom(value));
    }

    private static void Number(CodedOutputStream output, int field, long value)
    {
        output.WriteTag(field, WireFormat.WireType.Varint);
        output.WriteInt64(value);
    }
}
