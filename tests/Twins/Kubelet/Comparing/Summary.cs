namespace MiniKube.Twins.Tests.Kubelet.Comparing;

/// <summary>The differences by cause, and the rates of agreement. Each case counts with its closest attempt.</summary>
internal sealed class Summary(IReadOnlyList<Verdict> attempts)
{
    public IReadOnlyList<Verdict> Verdicts { get; } =
        [.. attempts.GroupBy(attempt => attempt.Result.Name).Select(ofCase => ofCase.MinBy(attempt => attempt.Unlisted.Count)!)];

    public void Print()
    {
        Print("Listed differences", Verdicts.SelectMany(v => v.Listed.Select(entry => (entry, v.Result.Name))));
        Print("Differences that are not listed", Verdicts.SelectMany(v => v.Unlisted.Select(d => (d.Cause, d.Case))));
        var repeated = Verdicts.Where(v => v.IsAccepted && v.Result.Attempt > 1).Select(v => v.Result.Name).ToList();
        if (repeated.Count > 0) Console.WriteLine($"\n{repeated.Count} agreed only when they were repeated: {string.Join(' ', repeated)}");

        Console.WriteLine($"\nOf {Verdicts.Count} cases:");
        PrintRate("are equal in phase, readiness, exit codes and restarts", v => v.HasEqualOutcome);
        PrintRate("are equal in everything", v => v.IsEqual);
        PrintRate("are equal in everything, or differ as listed", v => v.IsAccepted);
    }

    private static void Print(string title, IEnumerable<(string Cause, string Case)> differences)
    {
        var causes = differences.Distinct().GroupBy(d => d.Cause, d => d.Case).OrderByDescending(cases => cases.Count()).ToList();
        if (causes.Count > 0) Console.WriteLine($"\n{title}, with the number of cases and some of them:");
        foreach (var cases in causes) Console.WriteLine($"{cases.Count(),5}  {cases.Key}: {string.Join(' ', cases.Take(6))}");
    }

    private void PrintRate(string what, Func<Verdict, bool> counts)
    {
        var count = Verdicts.Count(counts);
        Console.WriteLine(FormattableString.Invariant($"{count,5}  {100.0 * count / Verdicts.Count,5:0.0}%  {what}"));
    }
}
