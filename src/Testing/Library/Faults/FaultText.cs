using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Faults;

/// <summary>A fault as arguments for a POSIX shell. The flags are the members of <see cref="FaultSpec"/>, in their order.</summary>
internal static partial class FaultText
{
    public static readonly string[] Kinds =
        ["lag", "rewind", "expire", "silence", "lose-response", "hold-response", "conflict", "throttle", "unavailable", "crash"];

    /// <summary>The members that are not flags. Only the search sets the last three.</summary>
    private static readonly string[] OtherMembers = ["kind", "user", "allowUnserved", "content", "atContent"];

    private static readonly Dictionary<string, JsonPropertyInfo> Flags = ProtocolJson.Default.FaultSpec.Properties
        .Where(member => !OtherMembers.Contains(member.Name)).ToDictionary(member => FlagOf(member.Name), StringComparer.Ordinal);

    /// <summary>A duration as Go writes it.</summary>
    public static string? Of(TimeSpan? duration) => duration is not { } d ? null
        : d.Ticks % TimeSpan.TicksPerSecond == 0 ? FormattableString.Invariant($"{d.Ticks / TimeSpan.TicksPerSecond}s")
        : FormattableString.Invariant($"{d.TotalMilliseconds:0.####}ms");

    public static string Format(FaultSpec spec)
    {
        var members = Json.From(spec).AsObject().Where(member => !OtherMembers.Contains(member.Key));
        return string.Join(' ', members.Select(member => Format(FlagOf(member.Key), member.Value!)).Prepend(spec.Kind));
    }

    /// <returns>A fault with an empty user.</returns>
    public static FaultSpec Parse(string text)
    {
        var words = Split(text);
        if (!words.TryDequeue(out var kind) || !Kinds.Contains(kind))
            throw new FormatException($"unknown fault \"{kind}\"; the faults are {string.Join(", ", Kinds)}");

        var json = new JsonObject { ["kind"] = kind, ["user"] = "" };
        while (words.TryDequeue(out var word))
        {
            var parts = word.Split('=', 2);
            var member = Flags.GetValueOrDefault(parts[0]) ?? throw new FormatException($"unknown flag: {parts[0]}");
            if (member.PropertyType == typeof(bool?))
            {
                json[member.Name] = parts.Length == 1 ? true : throw new FormatException($"{parts[0]} takes no value");
                continue;
            }

            var value = parts.Length == 2 ? parts[1] : words.TryDequeue(out var next) ? next : "";
            if (value.Length == 0)
                throw new FormatException($"flag needs an argument: {parts[0]}");
            json[member.Name] = ValueOf(parts[0], member.PropertyType, value);
        }

        return json.As<FaultSpec>();
    }

    /// <param name="flag">As in <c>--revision</c>.</param>
    public static T Number<T>(string flag, string value)
        where T : struct, IBinaryInteger<T> =>
        T.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"invalid argument \"{value}\" for {flag}: not a number");

    private static string FlagOf(string member) => $"--{JsonNamingPolicy.KebabCaseLower.ConvertName(member)}";

    private static string Format(string flag, JsonNode value) => value.GetValueKind() switch
    {
        JsonValueKind.True => flag,
        JsonValueKind.Array => $"{flag}={Quote(string.Join(',', value.AsArray()))}",
        _ => $"{flag}={Quote(value.ToString())}",
    };

    private static JsonNode ValueOf(string flag, Type type, string value)
    {
        if (type == typeof(int?))
            return Number<int>(flag, value);
        if (type == typeof(long?))
            return Number<long>(flag, value);
        return type == typeof(string) ? value : new JsonArray([.. value.Split(',').Select(item => (JsonNode)item)]);
    }

    private static string Quote(string value) => value.All(c => char.IsAsciiLetterOrDigit(c) || "-_.,:/@+".Contains(c))
        ? value
        : $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static Queue<string> Split(string text) => Word().Replace(text, "").Trim().Length > 0
        ? throw new FormatException($"a quotation is not closed: {text}")
        : new(Word().Matches(text).Select(word => string.Concat(word.Groups["part"].Captures.Select(part => part.Value))));

    [GeneratedRegex("""(?:'(?<part>[^']*)'|"(?<part>[^"]*)"|\\(?<part>.)|(?<part>[^\s'"\\]))+""")]
    private static partial Regex Word();
}
