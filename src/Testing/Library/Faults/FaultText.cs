using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.Testing.Faults;

/// <summary>The two forms of a fault: arguments as a POSIX shell reads them, and JSON, whose members are the flags in camel case.
/// </summary>
internal static partial class FaultText
{
    public static readonly string[] Kinds =
        ["lag", "rewind", "expire", "silence", "lose-response", "hold-response", "conflict", "throttle", "unavailable", "crash"];

    /// <summary>In the order in which they are written.</summary>
    public static readonly string[] Flags =
    [
        "user-agent", "resource", "namespace", "name", "verbs", "delay", "revision", "retry-after", "touch", "times", "duration",
        "at-write", "at-user", "at-verb", "at-resource", "at-namespace", "at-name", "only-changes",
    ];

    /// <summary>A duration as Go writes it.</summary>
    public static string? Of(TimeSpan? duration) => duration is not { } d ? null
        : d.Ticks % TimeSpan.TicksPerSecond == 0 ? FormattableString.Invariant($"{d.Ticks / TimeSpan.TicksPerSecond}s")
        : FormattableString.Invariant($"{d.TotalMilliseconds:0.####}ms");

    public static string Format(string kind, ImmutableDictionary<string, string> flags) => string.Join(' ',
        Flags.Where(flags.ContainsKey).Select(flag => IsSwitch(flag) ? $"--{flag}" : $"--{flag}={Quote(flags[flag])}").Prepend(kind));

    public static (string Kind, ImmutableDictionary<string, string> Flags) Parse(string text)
    {
        var words = Split(text);
        if (!words.TryDequeue(out var kind) || !Kinds.Contains(kind))
            throw new FormatException($"unknown fault \"{kind}\"; the faults are {string.Join(", ", Kinds)}");
        var flags = ImmutableDictionary<string, string>.Empty;
        while (words.TryDequeue(out var word))
        {
            var parts = word.Split('=', 2);
            var flag = Array.Find(Flags, known => parts[0] == $"--{known}") ?? throw new FormatException($"unknown flag: {parts[0]}");
            if (IsSwitch(flag) && parts.Length == 2) throw new FormatException($"--{flag} takes no value");
            var value = IsSwitch(flag) ? "true" : parts.Length == 2 ? parts[1] : words.TryDequeue(out var next) ? next : "";
            if (value.Length == 0) throw new FormatException($"flag needs an argument: --{flag}");
            if (IsNumber(flag)) _ = Number(flag, value);
            flags = flags.SetItem(flag, value);
        }

        return (kind, flags);
    }

    public static JsonObject ToJson(string kind, string user, ImmutableDictionary<string, string> flags)
    {
        var json = new JsonObject { ["kind"] = kind, ["user"] = user };
        foreach (var (flag, value) in flags)
        {
            json[Hyphen().Replace(flag, match => match.Value[1..].ToUpperInvariant())] = IsNumber(flag) ? Number(flag, value)
                : IsSwitch(flag) ? true
                : flag == "verbs" ? new JsonArray([.. value.Split(',').Select(verb => (JsonNode)verb)])
                : (JsonNode)value;
        }

        return json;
    }

    private static bool IsSwitch(string flag) => flag is "touch" or "only-changes";

    private static bool IsNumber(string flag) => flag is "revision" or "times" or "at-write";

    private static long Number(string flag, string value) =>
        long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"invalid argument \"{value}\" for --{flag}: not a number");

    private static string Quote(string value) => value.All(c => char.IsAsciiLetterOrDigit(c) || "-_.,:/@+".Contains(c))
        ? value
        : $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static Queue<string> Split(string text) => Word().Replace(text, "").Trim().Length > 0
        ? throw new FormatException($"a quotation is not closed: {text}")
        : new(Word().Matches(text).Select(word => string.Concat(word.Groups["part"].Captures.Select(part => part.Value))));

    [GeneratedRegex("""(?:'(?<part>[^']*)'|"(?<part>[^"]*)"|\\(?<part>.)|(?<part>[^\s'"\\]))+""")]
    private static partial Regex Word();

    [GeneratedRegex("-.")]
    private static partial Regex Hyphen();
}
