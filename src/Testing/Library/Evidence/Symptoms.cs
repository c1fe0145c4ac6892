using System.Text.RegularExpressions;
using MiniKube.Testing.Comparing;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Evidence;

/// <summary>One kind of damage after one kind of fault.</summary>
/// <param name="Fault">The name of the fault without the names of objects.</param>
/// <param name="Damage">As <see cref="Symptoms"/> describes it.</param>
internal sealed record Symptom(string Fault, string Damage)
{
    /// <summary>Begins the damage that is gone at the end of the run.</summary>
    public const string Transient = "between steps: ";

    public override string ToString() => $"{Fault}: {Damage}";
}

/// <summary>Describes the damage of a failed run so that a later search can recognize it. The descriptions have no values, numbers or
/// namespaces. <c>NAME</c> stands for a name that the scenario has chosen, and <c>ID</c> for a generated part.</summary>
/// <remarks>Users keep these descriptions in their files of accepted findings, so they must not change between releases.</remarks>
/// <param name="names">The names of the scenario's objects.</param>
/// <param name="values">The texts in those objects. An operator may use one as the name of an object.</param>
internal sealed partial class Symptoms(IEnumerable<string> names, IEnumerable<string> values)
{
    private const string AnyName = "NAME", AnyId = "ID";

    /// <summary>A write that was repeated less often is in a list of endless writes by chance.</summary>
    private const int MinRepetitions = 10;

    private static readonly string[] VerbsOfLoops = ["create", "update", "patch", "delete", "get", "list"];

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

    public IEnumerable<string> Describe(Failure failure) => failure switch
    {
        WrongState wrong => wrong.Differences.SelectMany(Describe),
        UnsafeUpgrade upgrade => upgrade.Differences.SelectMany(Describe),
        FailedCheck check => Causes(check.Message).Select(line => $"check fails: {OfText(line)}"),
        FailedScenario scenario => Causes(scenario.Message).Select(line => $"scenario fails: {OfText(line)}"),
        EndlessWrites loop when loop.Writes.Any(IsFrequent) =>
            loop.Writes.Where(IsFrequent).Select(write => NeverRests($"{write.Verb} {write.Target}")),
        CrashLoop loop when FailedRequestIn(loop.LastExit) is { } request => [NeverRests(request)],
        EndlessWrites or CrashLoop or OperatorNotReady or NoRest => [NeverRests(string.Join(' ', LinesOf(failure.Problem).Take(2)))],
    };

    private IEnumerable<string> Describe(Difference difference)
    {
        var (resource, _, name) = difference.Subject;
        var subject = $"{resource} {(_values.Contains(name) ? AnyName : WithoutNames(name))}";
        return difference switch
        {
            MissingObject => [$"{subject} is missing"],
            ExtraObject => [$"{subject} should not exist"],
            WrongCount count => [$"{subject}: {(count.Found > count.Expected ? "too many" : "too few")}"],
            NeedlessReplacement => [$"{subject} was replaced"],
            MissingReplacement => [$"{subject} was not replaced"],
            Removal removal => [$"{subject} was {removal.Verb}"],
            WrongField { Actual: null } field => OfField(field.Path, "is missing"),
            WrongField { Expected: null } field => OfField(field.Path, "should not exist"),
            WrongField field => OfField(field.Path, "differs"),
            LostValue lost => OfField(lost.Path, lost.IsRemoved ? "was removed" : "changed"),
            ChangedTemplate { Before: null } change => OfField(change.Path, "was added"),
            ChangedTemplate { After: null } change => OfField(change.Path, "was removed"),
            ChangedTemplate change => OfField(change.Path, "changed"),
            RefusedWrite refused => LinesOf($"{refused.Request} was refused: {refused.Message}").Select(OfText),
        };

        IEnumerable<string> OfField(string path, string damage)
        {
            var parts = KeptValues.WithoutIndexes(path).Split('.', 2).Select((part, index) => index == 0 ? part : WithoutNames(part));
            return [$"{subject}: {string.Join('.', parts)} {damage}"];
        }
    }

    /// <summary>A loop that a slow machine has stretched has no count.</summary>
    private static bool IsFrequent(RepeatedWrite write) => write.Times is null or >= MinRepetitions && VerbsOfLoops.Contains(write.Verb);

    /// <summary>Returns the message of a Go panic that names a request, such as <c>create secret: forbidden</c>, or null.</summary>
    private static string? FailedRequestIn(string exit)
    {
        if (exit.Trim().Split(' ', 3) is not ["panic:", var verb, var rest])
            return null;
        return VerbsOfLoops.Contains(verb) && !rest.Contains('(') ? $"{verb} {rest}" : null;
    }

    /// <summary>The first line only says which command has failed, and the errors in its output say why.</summary>
    private static IEnumerable<string> Causes(string message)
    {
        var lines = LinesOf(message);
        var output = lines.Skip(1).Where(line => !line.StartsWith("(exit code ", StringComparison.Ordinal)).ToList();
        return lines.Take(1).Concat(output.Exists(Excerpts.IsError) ? output.Where(Excerpts.IsError) : output.TakeLast(1));
    }

    private static string[] LinesOf(string text) =>
        text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private string NeverRests(string reason) => $"never rests: {OfText(reason)}";

    /// <summary>Masks what varies in free text, such as the output of a command or the message of a refusal.</summary>
    private string OfText(string line) =>
        Report.Shorten(WordWithDigit().Replace(WithoutNames(NamespaceOrCount().Replace(line, "")), AnyId));

    private string WithoutNames(string text) => Generated().Replace(_names.Replace(text, AnyName), AnyId);

    /// <summary>Matches the masks of generated names, and an ordinal, a hash or a random suffix after a dash.</summary>
    [GeneratedRegex(@"\*|<hash>|(?<=-)(\d+|(?=[a-f]*\d)[0-9a-f]{5,}|[bcdfghjklmnpqrstvwxz2456789]{5})(?![A-Za-z0-9])")]
    private static partial Regex Generated();

    [GeneratedRegex(@"(?<=(create|update|patch|delete|get|list) \S+ )[a-z0-9-]+/| \((once|\d+ times)\)")]
    private static partial Regex NamespaceOrCount();

    [GeneratedRegex(@"[A-Za-z]*\d[A-Za-z0-9.]*")]
    private static partial Regex WordWithDigit();
}
