using System.CommandLine;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>Makes command lines from the commands and flags that both programs have, and the samples of <c>grammar.txt</c>.</summary>
internal sealed partial class Grammar
{
    private const double OddShare = 0.12;

    /// <summary>Of the flags that all commands have, only these are used. The others name servers, credentials or files to write.</summary>
    private static readonly string[] GlobalFlags =
        ["--namespace", "--context", "--as", "--as-group", "--request-timeout", "--insecure-skip-tls-verify", "--match-server-version"];

    private readonly Dictionary<string, (string[] Usual, string[] Odd)> _rules = ReadRules();
    private readonly List<Verb> _verbs;
    private readonly Random _random;

    /// <param name="only">Commands such as <c>set</c> or <c>create role</c>; empty for all.</param>
    public Grammar(int seed, IReadOnlyList<string> only)
    {
        _random = new Random(seed);
        _verbs = [.. Verbs(CommandTree.Build(TimeProvider.System, MkKinds.Table), "")
            .Where(v => only.Count == 0 || only.Any(name => $"{v.Path} ".StartsWith($"{name} ", StringComparison.Ordinal)))];
        if (_verbs.Count == 0) throw new ArgumentException($"mk and kubectl have no command {string.Join(" or ", only)} to compare");
        _verbs.AddRange(
            [.. _rules["frequent"].Usual.SelectMany(path => _verbs.Where(v => v.Path == path)).SelectMany(v => new[] { v, v, v })]);
    }

    /// <summary>The rows of mk's <c>kubectl.txt</c>. A flag that takes the next word ends with <c>=</c>.</summary>
    public static Dictionary<string, string[]> KubectlFlags { get; } =
        new StreamReader(typeof(CommandTree).Assembly.GetManifestResourceStream("kubectl.txt")!).ReadToEnd().Split('\n')
            .Where(row => row is [not '#', ..]).Select(row => row.Split(':', 2))
            .ToDictionary(row => row[0].Split('|')[0], row => row[1].Split(' ', StringSplitOptions.RemoveEmptyEntries));

    public Line Next()
    {
        Verb verb = Pick(_verbs);
        List<string> before = [];
        List<string> after = [.. Expand(verb, _rules.ContainsKey(verb.Path) ? verb.Path : "objects")];
        for (int extra = Pick([0, 0, 0, 1, 1, 1, 1, 2, 2, 3]); extra > 0; extra--)
        {
            string flag = verb.Own.Count > 0 && Chance(0.85) ? Pick(verb.Own) : Chance(0.6) ? "--namespace" : Pick(GlobalFlags);
            string[] words = [.. Flag(verb, flag), .. Chance(0.06) ? Flag(verb, flag) : []];

            // Before the verb, kubectl would take the next word as the value of a bare flag.
            if (Chance(0.1) && (verb.OfKubectl.Contains(flag + "=") || words.All(w => w.Contains('=')))) before.AddRange(words);
            else if (Chance(0.25)) after.InsertRange(0, words);
            else after.InsertRange(after.IndexOf("--") is >= 0 and var dashes ? dashes : after.Count, words);
        }

        return Line.Of([.. before, .. verb.Path.Split(' '), .. after]);
    }

    private IEnumerable<Verb> Verbs(Command parent, string prefix)
    {
        foreach (Command command in parent.Subcommands)
        {
            string path = prefix + command.Name;
            if (!KubectlFlags.TryGetValue(path, out string[]? flags) || IsLeftOut(path)) continue;
            List<string> own = [.. command.Options.Select(o => o.Name)
                .Where(name => (flags.Contains(name) || flags.Contains(name + "=")) && !IsLeftOut(name) && !IsLeftOut($"{path} {name}"))];
            if (command.Action is not null) yield return new Verb(path, command, own, [.. flags, .. KubectlFlags["kubectl"]]);
            foreach (Verb verb in Verbs(command, path + " ")) yield return verb;
        }
    }

    private bool IsLeftOut(string name) => _rules["left out"].Usual.Contains(name);

    private List<string> Expand(Verb verb, string rule)
    {
        var (usual, odd) = _rules[rule];
        return [.. Line.Tokens(Pick(odd.Length > 0 && Chance(OddShare) ? odd : usual)).SelectMany(token => token switch
        {
            "_" => [],
            ['{', '-', .., '}'] => Flag(verb, token[1..^1]),
            ['{', .., '}'] => Expand(verb, token[1..^1]),
            _ => [Line.Unquote(token)],
        })];
    }

    /// <summary>The flag in one of its spellings, with a value from the most specific rule.</summary>
    private List<string> Flag(Verb verb, string flag)
    {
        bool takesWord = verb.OfKubectl.Contains(flag + "=");
        string rule = new[] { $"{verb.Path} {flag}", $"{verb.Path.Split(' ')[0]} {flag}", flag }.FirstOrDefault(_rules.ContainsKey)
            ?? (takesWord ? "any value" : "any switch");
        string? letter = verb.Command.Options.FirstOrDefault(o => o.Name == flag)?.Aliases
            .FirstOrDefault(alias => alias.Length == 2 && verb.OfKubectl.Contains(takesWord ? alias + "=" : alias));
        string name = letter is not null && Chance(0.6) ? letter : flag;
        if (Expand(verb, rule) is not [var value]) return [name];
        if (takesWord && Chance(0.45)) return [name, value];
        return takesWord && name == letter && value.Length > 0 && Chance(0.6) ? [name + value] : [$"{name}={value}"];
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    private bool Chance(double share) => _random.NextDouble() < share;

    private static Dictionary<string, (string[], string[])> ReadRules() =>
        Continuation().Replace(File.ReadAllText($"{Fixtures.Folder}/grammar.txt"), " ").Split('\n').Where(row => row is [not '#', ..])
            .Select(row => row.Split(": ", 2)).ToDictionary(row => row[0], row => row[1].Split(" || ") is [var usual, var odd]
                ? (usual.Split(" | "), odd.Split(" | "))
                : (row[1].Split(" | "), []));

    [GeneratedRegex(@"\n +")]
    private static partial Regex Continuation();

    /// <param name="Own">The long names of its flags, without those that all commands have.</param>
    private sealed record Verb(string Path, Command Command, List<string> Own, HashSet<string> OfKubectl);
}
