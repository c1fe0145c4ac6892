using System.Text.RegularExpressions;
using MiniKube.Testing.Exploring.Evidence;

namespace MiniKube.Testing.Exploring;

/// <summary>One kind of damage after one kind of fault.</summary>
/// <param name="Fault">See <see cref="Trial.Kind"/>.</param>
/// <param name="Damage">As <see cref="Symptoms"/> describes it.</param>
internal sealed record Symptom(string Fault, string Damage)
{
    /// <summary>Begins the damage that is gone at the end of the run.</summary>
    public const string Transient = "between steps: ";

    public override string ToString() => $"{Fault}: {Damage}";
}

/// <summary>Describes the damage of a failed run so that a later search can recognize it. The descriptions have no values, numbers or
/// namespaces. <c>NAME</c> stands for a name that the scenario has chosen, and <c>ID</c> for a generated part.</summary>
/// <param name="names">The names of the scenario's objects.</param>
/// <param name="values">The texts in those objects. An operator may use one as the name of an object.</param>
internal sealed partial class Symptoms(IEnumerable<string> names, IEnumerable<string> values)
{
    private const string AnyName = "NAME", AnyId = "ID";

    private readonly HashSet<string> _values = [.. values];

    /// <summary>Matches a name as a whole word, but not in the prefix of a label.</summary>
    private readonly Regex _names = new("(?<![A-Za-z0-9])("
        + string.Join('|', names.Where(name => name is not "").OrderByDescending(name => name.Length).Select(Regex.Escape).Append("(?!)"))
        + @")(?![A-Za-z0-9]|[\w.-]*/)");

    /// <param name="reference">A run without faults.</param>
    public static Symptoms Of(Outcome reference)
    {
        var end = reference.UpgradeStart is null ? long.MaxValue : reference.Pauses[^1].Sequence;
        var steps = reference.Writes.Where(write => write.Sequence > reference.ScenarioStart && write.Sequence <= end)
            .Where(write => write.IsStep(reference.FirstUser));
        var values = reference.Record.Writes.Where(write => write.Author == Author.Scenario).SelectMany(write => write.Changes)
            .Where(change => change.Path.StartsWith("spec.", StringComparison.Ordinal)).Select(change => $"{change.After}".Trim('"'));
        return new Symptoms(steps.Select(write => write.Name).Distinct(), values);
    }

    public IEnumerable<string> Describe(Failure failure)
    {
        var lines = failure.Problem.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return failure.Kind switch
        {
            FindingKind.DifferentState or FindingKind.DisruptiveUpgrade => lines.Select(OfDifference),
            FindingKind.NeverAtRest => Loops(lines).Select(line => $"never rests: {OfText(line)}"),
            _ => Causes(lines).Select(line => $"{(failure.Kind == FindingKind.CheckFailed ? "check" : "scenario")} fails: {OfText(line)}"),
        };
    }

    /// <summary>Returns the writes that were repeated many times, without their users. Other writes are in the list by chance.</summary>
    private static IEnumerable<string> Loops(string[] lines)
    {
        var writes = lines.Select(line => FrequentWrite().Match(line)).Where(match => match.Success).ToList();
        return writes is [] ? [string.Join(' ', lines.Take(2))] : writes.Select(match => match.Groups["write"].Value);
    }

    /// <summary>The first line only says which command has failed, and the errors in its output say why.</summary>
    private static IEnumerable<string> Causes(string[] lines)
    {
        var output = lines.Skip(1).Where(line => !line.StartsWith("(exit code ", StringComparison.Ordinal)).ToList();
        return lines.Take(1).Concat(output.Exists(Excerpts.IsError) ? output.Where(Excerpts.IsError) : output.TakeLast(1));
    }

    /// <summary>Describes a line of <see cref="State"/>, <see cref="KeptValues"/> or <see cref="Disruption"/>.</summary>
    private string OfDifference(string line)
    {
        if (Difference().Match(line) is not { Success: true, Groups: var groups }) return OfText(line);
        var name = groups["name"].Value;
        var item = $"{groups["resource"].Value} {(_values.Contains(name) ? AnyName : WithoutNames(name))}";
        if (groups["whole"].Success) return $"{item} {groups["whole"].Value}";
        if (groups["removed"].Success) return $"{item} was {groups["removed"].Value}";
        if (groups["found"].Success) return $"{item}: {(IsMore(groups["found"].Value, groups["expected"].Value) ? "too many" : "too few")}";

        var how = groups["extra"].Success ? "should not exist" : groups["how"].Success ? groups["how"].Value : "differs";
        var path = Index().Replace(groups["path"].Value, "[]").Split('.', 2);
        return $"{item}: {string.Join('.', path.Select((part, index) => index == 0 ? part : WithoutNames(part)))} {how}";
    }

    private static bool IsMore(string number, string other) =>
        number.Length != other.Length ? number.Length > other.Length : string.CompareOrdinal(number, other) > 0;

    private string OfText(string line) =>
        Report.Shorten(WordWithDigit().Replace(WithoutNames(NamespaceOrCount().Replace(line, "")), AnyId));

    private string WithoutNames(string text) => Generated().Replace(_names.Replace(text, AnyName), AnyId);

    [GeneratedRegex("""
        ^(after\ step\ \d+:\ )? (?<resource>\S+)\ ([^\s/]+/)?(?<name>\S+?)
        ( \ (?<whole>is\ missing|should\ not\ exist|was\ not\ replaced|was\ replaced|was\ deleted)
        | :\ found\ (?<found>\d+),\ expected\ (?<expected>\d+)$
        | :\ \d+\ were\ (?<removed>replaced|deleted)$
        | :\ (?<path>.+?)\ ((?<how>is\ missing|was\ added|was\ removed|changed)\b | (?<extra>is\ .*,\ expected\ nothing$) | is\ ))
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Difference();

    /// <summary>Matches the masks of generated names, and an ordinal, a hash or a random suffix after a dash.</summary>
    [GeneratedRegex(@"\*|<hash>|(?<=-)(\d+|(?=[a-f]*\d)[0-9a-f]{5,}|[bcdfghjklmnpqrstvwxz2456789]{5})(?![A-Za-z0-9])")]
    private static partial Regex Generated();

    [GeneratedRegex(@"(?<=(create|update|patch|delete|get|list) \S+ )[a-z0-9-]+/| \((once|\d+ times)\)")]
    private static partial Regex NamespaceOrCount();

    /// <summary>A loop that a slow machine has stretched has no count.</summary>
    [GeneratedRegex(@"^\S+: (?<write>(create|update|patch|delete|get|list) [^(]*?)( \(\d\d+ times\))?$")]
    private static partial Regex FrequentWrite();

    [GeneratedRegex(@"[A-Za-z]*\d[A-Za-z0-9.]*")]
    private static partial Regex WordWithDigit();

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();
}
