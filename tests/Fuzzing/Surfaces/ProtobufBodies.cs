using Google.Protobuf;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>Request bodies in Kubernetes' protobuf form.</summary>
internal sealed class ProtobufBodies : ISurface
{
    public IReadOnlyList<byte[]> Corpus { get; } = [Map(), Deployment(), Pod()];

    public ValueTask<string> TakeAsync(byte[] input)
    {
        try
        {
            ProtobufBody.Decode(input, Samples.SchemaOf(input));
            return new("accepted");
        }
        catch (StatusException e) when (e.Code < 500)
        {
            return new(Refusal.Of(e.Code, e.Message));
        }
    }

    private static byte[] Map() =>
        Envelope("v1", "ConfigMap", Field(1, Metadata()), Field(2, Text(1, "k"), Text(2, "v")),
            Field(3, Text(1, "b"), Field(2, [0, 1, 2])), Number(4, 0));

    private static byte[] Deployment() =>
        Envelope("apps/v1", "Deployment", Field(1, Metadata()),
            Field(2, Number(1, 3), Field(2, Field(1, Text(1, "app"), Text(2, "web"))),
                Field(3, Field(1, Metadata()), Field(2, Container())), Number(5, 0)));

    private static byte[] Pod() => Envelope("v1", "Pod", Field(1, Metadata()), Field(2, Container(), Text(3, "Always"), Number(4, 30)));

    private static byte[] Metadata() =>
        [.. Text(1, "web"), .. Text(3, "default"), .. Field(8, Number(1, 1_767_225_600), Number(2, 5)),
            .. Field(11, Text(1, "app"), Text(2, "web")), .. Text(14, "example.com/keep")];

    /// <summary>Container 2 of a pod's spec: ports, variables, quantities, an IntOrString.</summary>
    private static byte[] Container() => Field(
        2, Text(1, "main"), Text(2, "nginx"), Text(4, "--x"), Field(6, Text(1, "http"), Number(3, 80)),
        Field(7, Text(1, "A"), Text(2, "1")),
        Field(8, Field(1, Text(1, "cpu"), Field(2, Text(1, "100m")))),
        Field(10, Field(1, Field(2, Text(1, "/"), Field(2, Number(1, 1), Text(3, "http"))))));

    private static byte[] Envelope(string version, string kind, params byte[][] fields) =>
        [.. "k8s\0"u8, .. Field(1, Text(1, version), Text(2, kind)), .. Field(2, fields)];

    private static byte[] Text(int field, string text) => Write(output =>
    {
        output.WriteTag(field, WireFormat.WireType.LengthDelimited);
        output.WriteString(text);
    });

    private static byte[] Number(int field, long number) => Write(output =>
    {
        output.WriteTag(field, WireFormat.WireType.Varint);
        output.WriteInt64(number);
    });

    private static byte[] Field(int field, params byte[][] content) => Write(output =>
    {
        output.WriteTag(field, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(ByteString.CopyFrom([.. content.SelectMany(c => c)]));
    });

    private static byte[] Write(Action<CodedOutputStream> write)
    {
        using var memory = new MemoryStream();
        using (var output = new CodedOutputStream(memory)) write(output);
        return memory.ToArray();
    }
}
