using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>Patches of a Deployment: the first line names the kind, the rest is the body.</summary>
internal sealed class Patches : ISurface
{
    private static readonly SchemaNode Schema = SchemaRegistry.For<Deployment>();
    private static readonly FieldWrite Write = new()
    {
        Schema = Schema,
        Manager = "fuzz",
        ApiVersion = "apps/v1",
        Now = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero),
    };
    private readonly JsonObject _live = FieldManager.Apply(null, Samples.Document(Samples.Deployment), Write with { Manager = "other" },
        force: false);

    public IReadOnlyList<byte[]> Corpus { get; } = [.. new[]
    {
        "merge\n{\"metadata\":{\"labels\":{\"app\":null,\"b\":\"c\"}},\"spec\":{\"replicas\":5}}",
        "json\n[{\"op\":\"test\",\"path\":\"/spec/replicas\",\"value\":3},{\"op\":\"add\",\"path\":\"/metadata/labels/x~1y\",\"value\":\"1\"},{\"op\":\"copy\",\"from\":\"/spec/template\",\"path\":\"/spec/template/spec/containers/-\"},{\"op\":\"move\",\"from\":\"/metadata/labels/app\",\"path\":\"/metadata/labels/b\"},{\"op\":\"remove\",\"path\":\"/spec/template/spec/containers/0\"},{\"op\":\"replace\",\"path\":\"/spec/replicas\",\"value\":1}]",
        "strategic\n{\"spec\":{\"template\":{\"spec\":{\"$setElementOrder/containers\":[{\"name\":\"side\"},{\"name\":\"main\"}],\"containers\":[{\"name\":\"main\",\"env\":[{\"$patch\":\"delete\",\"name\":\"A\"}]},{\"$patch\":\"replace\"}]}}}}",
        "strategic\n{\"metadata\":{\"$deleteFromPrimitiveList/finalizers\":[\"a\"],\"labels\":{\"$patch\":\"replace\",\"z\":\"1\"}},\"spec\":{\"$retainKeys\":[\"replicas\"],\"replicas\":2}}",
        "apply\n" + Samples.Deployment,
    }.Select(Encoding.UTF8.GetBytes)];

    public IReadOnlyList<string> Words { get; } =
    [
        .. Samples.Words, "json\n", "merge\n", "strategic\n", "apply\n", "\"op\":\"copy\",", "\"op\":\"add\",", "\"op\":\"remove\",",
        "\"from\":\"/spec\",", "\"path\":\"\",", "/spec/template/spec/containers/0/", "/-", "~1", "~0",
        "\"$patch\":\"delete\",", "\"$patch\":\"merge\",", "\"$patch\":\"replace\",",
        "\"$setElementOrder/ports\":[{\"containerPort\":80}],", "\"$retainKeys\":[\"a\"],",
        "\"$deleteFromPrimitiveList/finalizers\":[\"x\"],",
    ];

    public ValueTask<string> TakeAsync(byte[] input)
    {
        var end = Math.Max(0, input.AsSpan().IndexOf((byte)'\n'));
        var kind = Encoding.ASCII.GetString(input, 0, end);
        ReadOnlySpan<byte> body = input.AsSpan(Math.Min(end + 1, input.Length));
        try
        {
            if (kind == "apply") Apply(body);
            else BodyDecoder.Decode(PatchBody.Parse(MediaType(kind), body).Apply(_live, Schema), Schema, FieldValidation.Warn, _ => { });
            return new(kind.Length < 10 ? $"{kind} accepted" : "accepted");
        }
        catch (StatusException e) when (e.Code < 500 || e.IsUnclassified)
        {
            return new(Refusal.Of(e.Code, e.Message));
        }
    }

    private void Apply(ReadOnlySpan<byte> body)
    {
        var config = BodyDecoder.Decode(body, isYaml: true, Schema, FieldValidation.Warn, _ => { });
        FieldManager.Apply(_live, config, Write, force: body.Length % 2 == 0);
    }

    private static string MediaType(string kind) =>
        kind switch { "json" => PatchMediaTypes.Json, "merge" => PatchMediaTypes.Merge, _ => PatchMediaTypes.StrategicMerge };
}
