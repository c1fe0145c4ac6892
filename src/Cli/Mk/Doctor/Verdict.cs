namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Decides which findings are errors, and which of them only follow from others. Every harm is an error, and so is every cause
/// that explains a harm. Nothing else is.</summary>
internal static class Verdict
{
    public static List<CheckResult> Judge(IReadOnlyList<CheckResult> results)
    {
        var assigned = results.Select(result => result with { Findings = [.. result.Findings.Select(f => Assign(f, result.Check))] })
            .ToList();
        var all = assigned.SelectMany(result => result.Findings).ToList();

        // A cause can explain a harm through another cause, which is of a later part.
        var errors = all.FindAll(finding => finding.Role == Role.Harm);
        foreach (var cause in all.Where(finding => finding.Role == Role.Cause).OrderByDescending(finding => finding.Part))
        {
            if (errors.Exists(error => Explains(cause, error))) errors.Add(cause);
        }

        return assigned.ConvertAll(result => result with { Findings = [.. result.Findings.Select(finding => Judge(finding, errors))] });
    }

    /// <summary>The errors that do not follow from others, in the order in which they are to be fixed.</summary>
    public static List<Finding> Roots(this IEnumerable<CheckResult> results) =>
        [.. results.Ordered().Where(finding => finding is { Severity: Severity.Error, IsSymptom: false })];

    public static IEnumerable<Finding> Ordered(this IEnumerable<CheckResult> results) =>
        results.SelectMany(result => result.Findings).OrderBy(finding => finding.Severity).ThenBy(finding => finding.Part);

    private static Finding Assign(Finding finding, Check check) =>
        finding with { Role = finding.Role ?? check.Role, Part = finding.Part ?? check.Part };

    private static Finding Judge(Finding finding, List<Finding> errors)
    {
        if (errors.Contains(finding)) return finding with { Severity = Severity.Error, IsSymptom = IsExplained(finding, errors) };

        // The fix of a risk has to wait only while the whole cluster is in trouble.
        var isBlocked = errors.Exists(error => error.Places.Count == 0 && Part.Upkeep.NeedsOnItsNode(error.Part!.Value));
        return finding with { Severity = finding.Role == Role.Remark ? Severity.Note : Severity.Warning, IsSymptom = isBlocked };
    }

    /// <summary>A fault at either end explains a broken path. Any other finding needs an explanation for each of its nodes.</summary>
    private static bool IsExplained(Finding finding, List<Finding> errors) => finding.Places.Count <= 1 || finding.Paths.Count > 0
        ? errors.Exists(error => Explains(error, finding))
        : finding.Places.All(place => errors.Exists(error => Explains(error, finding.At(place))));

    private static bool Explains(Finding cause, Finding effect)
    {
        if (!Concerns(cause, effect)) return false;

        var needed = cause.Part!.Value;
        var part = effect.Part!.Value;
        var isOnSameNode = cause.Places.Count == 0 || cause.Places.Any(effect.Places.Contains);
        return part.NeedsEverywhere(needed) || (isOnSameNode && part.NeedsOnItsNode(needed));
    }

    /// <summary>Others depend on the pods of add-ons. A fault of any other pod explains only what is wrong with that same pod.</summary>
    private static bool Concerns(Finding cause, Finding effect)
    {
        if (cause.Pods.Count == 0 || cause.Pods.Any(pod => AddonPods.All.Any(addon => addon.Includes(pod)))) return true;
        return effect.Pods.Count > 0 && effect.Pods.All(cause.Pods.Contains);
    }
}
