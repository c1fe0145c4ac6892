using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>One word of <c>mk taint</c>: <c>key=value:Effect</c> sets, <c>key:Effect-</c> or <c>key-</c> removes.</summary>
public sealed record TaintChange(string Key, string? Value, string? Effect, bool Removes)
{
    private static readonly string[] Effects = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

    /// <exception cref="CommandLineException">Not a taint.</exception>
    public static TaintChange Parse(string word)
    {
        var removes = word.EndsWith('-');
        var text = removes ? word[..^1] : word;
        var (pair, effect) = text.Split(':') switch
        {
            [var only] => (only, null),
            [var first, var second] => (first, (string?)second),
            _ => throw Mistake($"invalid taint spec: {text}"),
        };
        if (effect is not null && !Effects.Contains(effect)) throw Mistake($"invalid taint effect: {effect}, unsupported taint effect");
        if (effect is null && !removes)
            throw Mistake($"invalid taint spec: {word}, an effect is missing: KEY[=VALUE]:NoSchedule|PreferNoSchedule|NoExecute");
        var parts = pair.Split('=');
        if (parts.Length > 2) throw Mistake($"invalid taint spec: {text}");
        return (NameRules.LabelValue(parts.ElementAtOrDefault(1) ?? "") ?? NameRules.QualifiedName(parts[0])) is { } problem
            ? throw Mistake($"invalid taint spec: {text}, {problem}")
            : new TaintChange(parts[0], parts.ElementAtOrDefault(1), effect, removes);
    }

    /// <exception cref="CommandException">There is no change, or two contradict each other.</exception>
    internal static List<TaintChange> ParseAll(List<string> words)
    {
        if (words.Count == 0) throw new CommandException("at least one taint update is required");
        List<TaintChange> changes = [.. words.Select(Parse)];
        List<Taint> added = [];
        foreach (var change in changes.Where(c => !c.Removes))
        {
            if (added.Exists(change.Covers))
                throw Mistake($"duplicated taints with the same key and effect: {{{change.Key} {change.Value} {change.Effect} <nil>}}");
            added.Add(change.ToTaint());
        }

        var both = added.SelectMany(taint => changes.Where(c => c.Removes && c.Covers(taint))).Select(c => $"{c.Key}={c.Effect}").ToList();
        return both.Count == 0 ? changes : throw new CommandException(
            $"can not both modify and remove the following taint(s) in the same command: {string.Join(", ", both)}");
    }

    /// <returns>The node's new taints, and the word for what has happened.</returns>
    /// <exception cref="CommandException">A taint to add exists, or one to remove does not.</exception>
    internal static (List<Taint> Taints, string Outcome) Apply(List<TaintChange> changes, Node node, bool overwrite)
    {
        List<Taint> old = [.. node.Spec?.Taints ?? []];
        var adding = changes.FindAll(c => !c.Removes);
        if (!overwrite && adding.Where(c => old.Exists(c.Covers)).Select(c => c.Key).ToList() is [_, ..] keys)
        {
            throw new CommandException(
                $"node {node.Name} already has {string.Join(',', keys)} taint(s) with same effect(s) and --overwrite is false");
        }

        List<Taint> taints = [.. adding.Select(c => c.ToTaint()), .. old.Where(taint => !adding.Exists(c => c.Covers(taint)))];
        List<string> missing = [];
        foreach (var change in changes.Where(c => c.Removes))
        {
            if (taints.RemoveAll(change.Covers) == 0) missing.Add($"taint \"{$"{change.Key}:{change.Effect}".TrimEnd(':')}\" not found");
        }

        return missing.Count > 0
            ? throw new CommandException(Failures.Join(missing))
            : (taints, overwrite || (adding.Count > 0 && adding.Count < changes.Count) ? "modified"
                : adding.Count > 0 ? "tainted" : "untainted");
    }

    private static CommandLineException Mistake(string message) => new($"error: {message}\nSee 'mk taint -h' for help and examples");

    private bool Covers(Taint taint) => taint.Key == Key && (Effect is null || taint.Effect == Effect);

    private Taint ToTaint() => new() { Key = Key, Effect = Effect!, Value = string.IsNullOrEmpty(Value) ? null : Value };
}
