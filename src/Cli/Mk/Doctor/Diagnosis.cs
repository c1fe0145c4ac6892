using System.Text;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The output of <c>mk doctor</c>.</summary>
public static class Diagnosis
{
    /// <summary>One line for each check that found nothing or was not possible, and then the findings, errors first.</summary>
    public static string Text(IReadOnlyList<CheckResult> results)
    {
        var text = new StringBuilder();
        foreach (var result in results.Where(r => r.Findings.Count == 0))
            text.Append(result.WasPossible ? $"✓ {result.Check.Name}\n" : $"? {result.Check.Name} (cannot be checked now)\n");
        foreach (var finding in results.SelectMany(r => r.Findings).OrderBy(f => f.Severity))
        {
            var mark = finding.Severity switch { Severity.Error => "✗", Severity.Warning => "!", _ => "i" };
            string[] lines = ["", $"{mark} {finding.Title}", $"    {finding.Why}", $"    fix: {Installation.Hint(finding.Fix)}"];
            foreach (var line in lines) text.Append(TerminalText.Line(line)).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>The number of findings of each check that was possible, in the text format of Prometheus.</summary>
    public static string Metrics(IReadOnlyList<CheckResult> results) =>
        "# HELP mk_doctor_findings Findings of a check of `mk doctor`.\n# TYPE mk_doctor_findings gauge\n" + string.Concat(
            results.Where(r => r.WasPossible)
                .Select(r => $"mk_doctor_findings{{check=\"{r.Check.Alert}\"}} {r.Findings.Sum(f => f.Count)}\n"));
}
