using MiniKube.Testing;
using MiniKube.Testing.Evidence;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>The values of <c>--fail-on</c>: the mildest class of findings that fails a search.</summary>
internal enum FailingClass
{
    /// <summary>A restart of the operator repairs the damage.</summary>
    Healing,
    Lasting,
    Never,
}

/// <summary>Decides which findings fail a search. An entry accepts its damage only after its faults, so it hides neither other damage
/// nor another bug with the same damage.</summary>
internal sealed record SearchGate(IReadOnlyList<AcceptedFinding> Entries)
{
    public const string Mark = "# Written by mk explore, and replaced by its next search.";

    private const string FaultMember = "fault", DamageMember = "damage";

    public FailingClass FailOn { get; init; }

    /// <exception cref="CommandException">The file is missing or malformed, or the class is unknown.</exception>
    public static SearchGate Of(string? file, string? failOn = null) =>
        new(file is null ? [] : AcceptedFindings.Read(file, AcceptedFindings.OfSearch))
        {
            FailOn = failOn?.ToUpperInvariant() switch
            {
                null or "HEALING" => FailingClass.Healing,
                "LASTING" => FailingClass.Lasting,
                "NEVER" => FailingClass.Never,
                _ => throw new CommandException($"--fail-on: \"{failOn}\" is not one of healing, lasting and never"),
            },
        };

    /// <summary>Returns a file that accepts these findings. Faults with the same damage share an entry.</summary>
    public static string Text(IEnumerable<Finding> findings)
    {
        var entries = findings.SelectMany(finding => finding.Symptoms.GroupBy(symptom => symptom.Fault, symptom => symptom.Damage))
            .GroupBy(damage => Lines(damage), damage => damage.Key)
            .Select(faults => new Dictionary<string, string> { [FaultMember] = Lines(faults), [DamageMember] = faults.Key });
        return AcceptedFindings.Text($"{Mark}\n# To accept findings, copy their entries to a file of your own, and name it with --accept.",
            entries.Select(members => new AcceptedFinding(members)));

        static string Lines(IEnumerable<string> items) => string.Join('\n', items.Distinct().Order(StringComparer.Ordinal));
    }

    /// <param name="finding">One that is not accepted.</param>
    public bool Fails(Finding finding) => (finding.Heals ? FailingClass.Healing : FailingClass.Lasting) >= FailOn;

    public bool Accepts(Symptom symptom) => Entries.Any(entry => Covers(entry, symptom));

    /// <summary>Returns the first fault and damage of each entry whose fault was tried without that damage.</summary>
    public IEnumerable<string> Unused(ExploreResult result)
    {
        var symptoms = result.Findings.Concat(result.Accepted).SelectMany(finding => finding.Symptoms).ToList();
        return from entry in Entries
               where result.FiredKinds.Any(fault => entry.Matches(FaultMember, fault))
               where !symptoms.Exists(symptom => Covers(entry, symptom))
               select $"{entry.Members[FaultMember].Split('\n')[0]}: {entry.Members[DamageMember].Split('\n')[0]}";
    }

    /// <summary>Damage that is accepted at the end of a run is also accepted if it passes.</summary>
    private static bool Covers(AcceptedFinding entry, Symptom symptom)
    {
        var lasting = symptom.Damage.Replace(Symptom.Transient, "", StringComparison.Ordinal);
        var hasDamage = entry.Matches(DamageMember, symptom.Damage) || entry.Matches(DamageMember, lasting);
        return hasDamage && entry.Matches(FaultMember, symptom.Fault);
    }
}
