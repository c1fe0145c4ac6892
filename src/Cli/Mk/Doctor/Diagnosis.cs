using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The output of <c>mk doctor</c>.</summary>
public static class Diagnosis
{
    /// <summary>The errors with their fixes, what follows from them, the risks, and last the checks that have found nothing.</summary>
    /// <param name="listsAll">Whether each of those checks has a line. Otherwise they are counted.</param>
    public static string Text(IReadOnlyList<CheckResult> results, bool listsAll = false)
    {
        var risks = results.Ordered().Where(f => f is { Severity: not Severity.Error, IsSymptom: false });
        var symptoms = results.Ordered().Where(f => f.IsSymptom);
        return (Explain(results.Roots()) + Follow(symptoms) + Explain(risks) + "\n" + Lines(Summary(results, listsAll))).TrimStart('\n');
    }

    /// <summary>Only the errors.</summary>
    internal static string Harms(IReadOnlyList<CheckResult> results) =>
        Explain(results.Roots()) + Follow(results.Ordered().Where(f => f is { Severity: Severity.Error, IsSymptom: true }));

    /// <summary>The number of findings of each check that was possible, in the text format of Prometheus.</summary>
    public static string Metrics(IReadOnlyList<CheckResult> results) =>
        "# HELP mk_doctor_findings Findings of a check of `mk doctor`.\n# TYPE mk_doctor_findings gauge\n" + string.Concat(
            results.Where(r => r.WasPossible)
                .Select(r => $"mk_doctor_findings{{check=\"{r.Check.Alert}\"}} {r.Findings.Sum(f => f.Count)}\n"));

    private static string Explain(IEnumerable<Finding> findings) =>
        Lines(findings.SelectMany(f => (string[])["", Headline(f), $"    {Why(f)}", $"    fix: {Installation.Hint(f.Fix)}"]));

    /// <summary>These parts show only effects, so an error there that follows from no other has a cause that no check knows.</summary>
    private static string Why(Finding finding) =>
        finding is { Severity: Severity.Error, Part: Part.NewPods or Part.Pod or Part.Workload or Part.Services or Part.Names }
            ? $"{finding.Why.TrimEnd('.')}. No check knows the cause."
            : finding.Why;

    private static string Follow(IEnumerable<Finding> symptoms) => symptoms.Select(f => "  " + Headline(f)).ToList() is [_, ..] lines
        ? Lines(["", "Fix the errors above first. These follow from them, or have to wait:", .. lines])
        : "";

    private static IEnumerable<string> Summary(IReadOnlyList<CheckResult> results, bool listsAll)
    {
        var rest = results.Where(r => r.Findings.Count == 0).ToList();
        foreach (var result in rest.Where(r => listsAll || r.Gap is not null))
            yield return result.WasPossible ? $"✓ {result.Check.Name}" : $"? {result.Check.Name} ({result.Gap ?? "cannot be checked now"})";
        if (listsAll) yield break;

        var impossible = rest.Count(r => r is { WasPossible: false, Gap: null });
        var others = impossible > 0 ? $", and {impossible} cannot be made now" : "";
        yield return Installation.Hint($"✓ {rest.Count(r => r.WasPossible)} checks have passed{others}; `mk doctor --all` lists them");
    }

    private static string Headline(Finding finding) =>
        finding.Severity switch { Severity.Error => "✗ ", Severity.Warning => "! ", _ => "i " } + finding.Title;

    private static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => TerminalText.Line(line) + "\n"));
}
