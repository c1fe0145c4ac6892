using System.Text.Json;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>JSON as YAML in the form of Kubernetes: lists are not indented, and text has quotes only where it needs them.</summary>
public static partial class YamlText
{
    public static string From(ReadOnlyMemory<byte> json) => From(json, int.MaxValue);

    /// <param name="width">A text that passes this column continues on the next line, at a space.</param>
    public static string From(ReadOnlyMemory<byte> json, int width)
    {
        using var document = JsonDocument.Parse(json, ApiJson.ReadingDocuments);
        var text = new StringWriter();
        var emitter = new Emitter(text,
            new EmitterSettings(bestIndent: 2, bestWidth: width, isCanonical: false, maxSimpleKeyLength: 1024, newLine: "\n"));
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart(null, null, isImplicit: true));
        Write(emitter, document.RootElement);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        // Every tab is between double quotes. The emitter does not escape it, so it would be lost where a line is folded.
        return text.ToString().Replace("\t", @"\t", StringComparison.Ordinal);
    }

    private static void Write(Emitter emitter, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                emitter.Emit(new MappingStart(null, null, isImplicit: true, MappingStyle.Block));
                foreach (JsonProperty member in value.EnumerateObject())
                {
                    WriteString(emitter, member.Name);
                    Write(emitter, member.Value);
                }
                emitter.Emit(new MappingEnd());
                break;
            case JsonValueKind.Array:
                emitter.Emit(new SequenceStart(null, null, isImplicit: true, SequenceStyle.Block));
                foreach (JsonElement item in value.EnumerateArray())
                    Write(emitter, item);
                emitter.Emit(new SequenceEnd());
                break;
            case JsonValueKind.String:
                WriteString(emitter, value.GetString()!);
                break;
            default:
                emitter.Emit(new Scalar(null, null, value.GetRawText(), ScalarStyle.Plain, isPlainImplicit: true, isQuotedImplicit: false));
                break;
        }
    }

    private static void WriteString(Emitter emitter, string text)
    {
        // The emitter would copy control characters into a literal block, where they are invalid and can inject escape sequences.
        // In other styles than double quotes it also loses tabs, the line breaks of Unicode, and a text that has only line breaks.
        ScalarStyle style = text.Any(c => (char.IsControl(c) && c != '\n') || c is '\u2028' or '\u2029' or '\uFEFF')
            || text.AsSpan().TrimStart('\n').IsEmpty ? ScalarStyle.DoubleQuoted
            : text.Contains('\n', StringComparison.Ordinal) ? ScalarStyle.Literal
            : YamlScalars.LooksTyped(text) || TimeOrDate().IsMatch(text) ? ScalarStyle.DoubleQuoted : ScalarStyle.Any;
        emitter.Emit(new Scalar(null, null, text, style, isPlainImplicit: true, isQuotedImplicit: true));
    }

    /// <summary>What other readers of YAML take for a number in base 60, such as <c>12:30</c>, or for a timestamp.</summary>
    [GeneratedRegex(@"^([-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?|[0-9]{4}(-[0-9][0-9]?){2}([Tt ][0-9][0-9]?:[0-9:.Z+-]+)?)$")]
    private static partial Regex TimeOrDate();
}
