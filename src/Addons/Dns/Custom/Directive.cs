using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>A line of a Corefile, with the lines between its braces. Its methods throw <see cref="Error"/> for invalid text.</summary>
/// <param name="Place">The key of the ConfigMap and the line, for errors.</param>
internal sealed partial record Directive(string Place, List<string> Words, List<Directive> Block)
{
    public string Name => Words[0];

    [GeneratedRegex("""\n|#[^\n]*|"(?<quoted>(\\.|[^"\\\n])*)"|[^\s#]+""", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex Token { get; }

    /// <exception cref="FormatException">The braces do not match.</exception>
    public static List<Directive> Parse(string key, string text)
    {
        var root = new Directive(key, [], []);
        var (open, line) = (new Stack<Directive>([root]), 1);
        Directive? current = null;
        foreach (var token in Token.Matches(text).Where(t => t.ValueSpan[0] != '#'))
        {
            if (token.Value is not ("\n" or "{" or "}"))
            {
                if (current is null) open.Peek().Block.Add(current = new Directive($"{key}, line {line}", [], []));
                current.Words.Add(token.Groups["quoted"] is { Success: true } quoted ? quoted.Value : token.Value);
                continue;
            }

            if (token.Value == "\n") line++;
            else if (token.Value == "{" && current is not null) open.Push(current);
            else if (token.Value == "}" && open.Count > 1) open.Pop();
            else throw new FormatException($"{key}, line {line}: unexpected \"{token.Value}\"");
            current = null;
        }

        return open.Count == 1 ? root.Block : throw open.Peek().Error("\"}\" is missing");
    }

    public FormatException Error(string problem) => new($"{Place}: {problem}");

    public FormatException Unsupported(string supported) => Error($"\"{string.Join(' ', Words)}\" is not supported; use {supported}");

    /// <summary>A name as queries have it. The root is empty.</summary>
    public string NameOf(string text) => WireName.Normalize(text) ?? throw Error($"\"{text}\" is not a valid name");

    /// <summary>No zone at all stands for the root.</summary>
    public Zones ZonesOf(IEnumerable<string> words) => new([.. words.DefaultIfEmpty(".").Select(ZoneOf)]);

    /// <summary>Refuses the short forms of IPv4, such as <c>10.0.1</c>, which are typing errors.</summary>
    public IPAddress AddressOf(string text) =>
        IPAddress.TryParse(text, out var address) && (text.Contains(':', StringComparison.Ordinal) || address.ToString() == text)
            ? address
            : throw Error($"\"{text}\" is not an IP address");

    public RecordType TypeOf(string text) =>
        text.All(char.IsAsciiLetter) && Enum.TryParse<RecordType>(text, true, out var type)
        && type is not (RecordType.None or RecordType.OPT)
            ? type
            : throw Error($"the type {text} is not supported");

    public uint SecondsOf(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        ? (uint)seconds
        : throw Error($"\"{text}\" is not a number of seconds");

    /// <summary>Like those of Go, the expression takes linear time.</summary>
    public Regex PatternOf(string text)
    {
        if (text.Contains("[[:", StringComparison.Ordinal)) throw Error("classes such as [[:alpha:]] are not supported; use [a-z]");
        try
        {
            // .NET would number named groups after all others.
            return new Regex(Regex.Replace(text, @"\(\?P?<\w+>", "(", RegexOptions.NonBacktracking), RegexOptions.NonBacktracking);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw Error(e.Message);
        }
    }

    /// <summary>A network stands for its reverse zone.</summary>
    private string ZoneOf(string text)
    {
        if (!IPNetwork.TryParse(text, out var network)) return NameOf(text);
        var bits = network.BaseAddress.GetAddressBytes().Length == 4 ? 8 : 4;
        return network.PrefixLength % bits == 0
            ? string.Join('.', ReverseName.Of(network.BaseAddress).Split('.').TakeLast(2 + (network.PrefixLength / bits)))
            : throw Error($"the prefix length of {text} must be a multiple of {bits}");
    }
}

/// <summary>Domains with all names below them.</summary>
internal sealed record Zones(string[] Names)
{
    public static Zones None { get; } = new([]);

    public bool Contains(string name) => Array.Exists(Names, zone => Contains(zone, name));

    public static bool Contains(string zone, string name) => zone.Length == 0
        || (name.EndsWith(zone, StringComparison.Ordinal) && (name.Length == zone.Length || name[^(zone.Length + 1)] == '.'));
}
