using System.Text.RegularExpressions;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>CoreDNS's <c>rewrite name</c> and <c>rewrite type</c>. Unlike there, the answer always has the name that was asked for,
/// which resolvers require. </summary>
/// <param name="Apply">Takes and returns a name with its last dot. Returns null if the rule does not match.</param>
/// <param name="Continues">Whether later rules apply after a match.</param>
internal sealed record RewriteRule(Func<string, string?> Apply, bool Continues)
{
    private const string Syntax =
        "rewrite [stop|continue] name [exact|prefix|suffix|substring|regex] FROM TO [answer auto], or type FROM TO";

    /// <summary>Null unless the rule changes the type instead of the name.</summary>
    public (RecordType From, RecordType To)? Types { get; init; }

    public static RewriteRule Parse(Directive line)
    {
        string[] all = [.. line.Words.Skip(1), .. line.Block.SelectMany(inner => inner.Words)];
        var words = all is ["stop" or "continue", .. var rest] ? rest : all;
        if (words is ["type", var asked, var meant])
            return new(_ => null, all is ["continue", ..]) { Types = (line.TypeOf(asked), line.TypeOf(meant)) };
        if (words is [.. var rule, "answer", "auto"]) words = rule;
        else if (words is [.. var head, "answer", "name", _, _]) words = head;
        return new(words switch
        {
            ["name", var from and not ("exact" or "prefix" or "suffix" or "substring" or "regex"), var to] => Exact(line, from, to),
            ["name", "exact", var from, var to] => Exact(line, from, to),
            ["name", "regex", var from, var to] => Matching(line, line.PatternOf(from), to),
            ["name", var kind, var from, var to] => Part(kind, from.ToLowerInvariant(), to) ?? throw line.Unsupported(Syntax),
            _ => throw line.Unsupported(Syntax),
        }, all is ["continue", ..]);
    }

    private static Func<string, string?> Exact(Directive line, string from, string to)
    {
        (from, to) = (line.NameOf(from) + ".", line.NameOf(to) + ".");
        return name => name == from ? to : null;
    }

    private static Func<string, string?>? Part(string kind, string from, string to) => kind switch
    {
        _ when from.Length == 0 => null,
        "prefix" => name => name.StartsWith(from, StringComparison.Ordinal) ? to + name[from.Length..] : null,
        "suffix" when Dotted(from) is var end => name =>
            name.EndsWith(end, StringComparison.Ordinal) ? Dotted(name[..^end.Length] + to) : null,
        "substring" => name => name.Contains(from, StringComparison.Ordinal) ? name.Replace(from, to, StringComparison.Ordinal) : null,
        _ => null,
    };

    private static Func<string, string?> Matching(Directive line, Regex pattern, string to)
    {
        if (pattern.GetGroupNumbers().Aggregate(to, (text, n) => Fill(text, n, "")).Contains('{', StringComparison.Ordinal))
            throw line.Error($"\"{to}\" refers to a group that the expression does not have");
        return name => pattern.Match(name) is { Success: true } match
            ? Dotted(match.Groups.Values.Index().Aggregate(to, (text, group) => Fill(text, group.Index, group.Item.Value)))
            : null;
    }

    private static string Fill(string text, int group, string value) => text.Replace($"{{{group}}}", value, StringComparison.Ordinal);

    private static string Dotted(string name) => name.TrimEnd('.') + ".";
}
