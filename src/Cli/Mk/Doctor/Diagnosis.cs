using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The output of <c>mk doctor</c>.</summary>
public static class Diagnosis
{
    /// <summary>One line for each check that found nothing or was not possible, then the findings, errors first, and then their symptoms.
    /// It ends with what no check has explained.</summary>
    public static string Text(IReadOnlyList<CheckResult> results)
    {
        var unexplained = results.Where(r => r.Check.IsUnexplained).SelectMany(r => r.Findings).Where(f => !f.IsSymptom).ToList();
        var findings = results.SelectMany(r => r.Findings).Except(unexplained).OrderBy(f => f.Severity).ToLookup(f => f.IsSymptom);
        string[] heading = findings[true].Any() ? ["", "Fix the errors above first. These follow from them, or have to wait:"] : [];
        return Lines(results.Where(r => r.Findings.Count == 0)
                .Select(r => r.WasPossible ? $"✓ {r.Check.Name}" : $"? {r.Check.Name} ({r.Gap ?? "cannot be checked now"})"))
            + Explain(findings[false]) + Lines(heading.Concat(findings[true].Select(f => "  " + Headline(f))))
            + (unexplained.Count > 0 ? Lines(["", "The cause of these symptoms is not known:"]) + Explain(unexplained) : "");
    }

    internal static string Explain(IEnumerable<Finding> findings) =>
        Lines(findings.SelectMany(f => (string[])["", Headline(f), $"    {f.Why}", $"    fix: {Installation.Hint(f.Fix)}"]));

    /// <summary>The number of findings of each check that was possible, in the text format of Prometheus.</summary>
    public static string Metrics(IReadOnlyList<CheckResult> results) =>
        "# HELP mk_doctor_findings Findings of a check of `mk doctor`.\n# TYPE mk_doctor_findings gauge\n" + string.Concat(
            results.Where(r => r.WasPossible)
                .Select(r => $"mk_doctor_findings{{check=\"{r.Check.Alert}\"}} {r.Findings.Sum(f => f.Count)}\n"));

    private static string Headline(Finding finding) =>
        finding.Severity switch { Severity.Error => "✗ ", Severity.Warning => "! ", _ => "i " } + finding.Title;

    private static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => TerminalText.Line(line) + "\n"));
}
