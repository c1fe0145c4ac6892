using System.Text;
using System.Text.Json;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>
/// Request bodies in JSON or YAML. What is accepted must also be readable as the typed record that every component works with.
/// </summary>
internal sealed class Bodies(bool isYaml) : ISurface
{
    public IReadOnlyList<byte[]> Corpus { get; } = [.. Samples.Texts.Select(t => isYaml ? Encoding.UTF8.GetBytes(t) : Samples.Json(t))];

    public IReadOnlyList<string> Words => Samples.Words;

    public ValueTask<string> TakeAsync(byte[] input)
    {
        var schema = Samples.SchemaOf(input);
        try
        {
            var document = BodyDecoder.Decode(input, isYaml, schema, FieldValidation.Warn, _ => { });
            ApiJson.FromDocument(document, SchemaRegistry.KindTypes.First(t => SchemaRegistry.For(t) == schema));
            return new("accepted");
        }
        catch (StatusException e) when (e.Code < 500)
        {
            return new(Refusal.Of(e.Code, e.Message));
        }
    }
}
