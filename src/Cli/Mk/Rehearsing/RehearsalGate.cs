using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>Decides which findings fail a rehearsal.</summary>
/// <param name="FailOn">The mildest harm that fails. If null, none does.</param>
internal sealed record RehearsalGate(Harm? FailOn, IReadOnlyList<AcceptedFinding> Accepted)
{
    public const string Mark = "# Written by mk rehearse, and replaced by its next rehearsal.";

    private const string WorkloadMember = "workload", WeaknessMember = "weakness", HarmMember = "harm", Never = "never";

    private static readonly Harm[] Harms = [.. Enum.GetValues<Harm>().Where(harm => harm != Harm.Unharmed)];

    public static RehearsalGate Default { get; } = new(Harm.Outage, []);

    /// <exception cref="CommandException">A harm is unknown, or the file is malformed.</exception>
    public static RehearsalGate Of(string? failOn, string? file)
    {
        var accepted = file is null ? [] : AcceptedFindings.Read(file, AcceptedFindings.OfRehearsal);
        if (accepted.Find(entry => Parse(entry.Members[HarmMember]) is null) is { } wrong)
            throw new CommandException($"{file}: the harm \"{wrong.Members[HarmMember]}\" is not one of {string.Join(", ", Harms)}");
        if (failOn is null) return Default with { Accepted = accepted };
        if (failOn.Equals(Never, StringComparison.OrdinalIgnoreCase)) return new(null, accepted);
        var harm = Parse(failOn)
            ?? throw new CommandException($"--fail-on: \"{failOn}\" is not one of {string.Join(", ", Harms)} and {Never}");
        return new(harm, accepted);
    }

    /// <summary>A file that accepts these findings.</summary>
    public static string Text(IEnumerable<RehearsalFinding> findings) => AcceptedFindings.Text(
        $"{Mark}\n# To accept findings, copy their entries to a file of your own, and name it with --accept.",
        findings.Select(finding => new AcceptedFinding(new Dictionary<string, string>
        {
            [WorkloadMember] = finding.Worst.Workload,
            [WeaknessMember] = finding.Worst.Weakness ?? "*",
            [HarmMember] = finding.Worst.Harm.ToString(),
        })));

    /// <summary>An entry accepts its harm and any milder one, so a finding that gets worse is new.</summary>
    public bool Accepts(WorkloadVerdict verdict) =>
        Accepted.Any(entry => Names(entry, verdict) && verdict.Harm <= Parse(entry.Members[HarmMember]));

    public bool Fails(RehearsalFinding finding) => finding.Worst.Harm >= FailOn && !finding.IsAccepted;

    /// <summary>Returns the entries that name nothing that these faults have shown.</summary>
    public List<string> Unused(IEnumerable<FaultOutcome> outcomes)
    {
        var harmed = outcomes.SelectMany(outcome => outcome.Verdicts).Where(verdict => verdict.Harm != Harm.Unharmed)
            .DistinctBy(verdict => (verdict.Workload, verdict.Weakness)).ToList();
        var unused = Accepted.Where(entry => !harmed.Exists(verdict => Names(entry, verdict)));
        return [.. unused.Select(entry => $"{entry.Members[WorkloadMember]} ({entry.Members[WeaknessMember]})")];
    }

    private static bool Names(AcceptedFinding entry, WorkloadVerdict verdict) =>
        entry.Matches(WorkloadMember, verdict.Workload) && entry.Matches(WeaknessMember, verdict.Weakness ?? verdict.Summary);

    /// <summary>Reads both <c>BlocksDrain</c> and <c>blocks-drain</c>.</summary>
    private static Harm? Parse(string text)
    {
        var name = text.Replace("-", "", StringComparison.Ordinal);
        return Harms.Cast<Harm?>().FirstOrDefault(harm => name.Equals(harm.ToString(), StringComparison.OrdinalIgnoreCase));
    }
}
