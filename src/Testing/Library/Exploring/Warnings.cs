namespace MiniKube.Testing.Exploring;

/// <summary>The lines of <see cref="ExploreResult.Warnings"/>.</summary>
internal static class Warnings
{
    /// <param name="runs">The first is without faults.</param>
    public static IEnumerable<string> Of(List<(string Name, Outcome Outcome)> runs)
    {
        var reference = runs[0].Outcome;
        if (reference.VolumeWarning is { } volumes) yield return volumes;
        if (!reference.Writes.Any(write => write.User == reference.User && write.Changed && write.Sequence > reference.ScenarioStart))
            yield return "The operator writes only at its start, and does not react to the scenario.";
        foreach (var url in reference.DeadWebhooks) yield return $"The webhook {url} was called, and never answered.";

        // Times and addresses differ between lines that say the same.
        var remarks = runs.SelectMany(run => RemarksOn(run.Outcome).Select(remark => (run.Name, remark.What, remark.Detail)))
            .GroupBy(remark => string.Concat(remark.Detail.Where(c => char.IsLetter(c) && !char.IsAsciiHexDigit(c))));
        foreach (var same in remarks)
        {
            var ((name, what, detail), others) = (same.First(), same.DistinctBy(remark => remark.Name).Count() - 1);
            yield return $"{what} in the run {name}{(others > 0 ? $" and {Report.Count(others, "other")}" : "")}: {detail}";
        }
    }

    private static IEnumerable<(string What, string Detail)> RemarksOn(Outcome run) =>
    [
        .. run.Exits.Select(line => ("The operator ended by itself", line)),
        .. new[] { run.RecoveredPanic }.OfType<string>().Select(line => ("The operator panicked", line)),
        .. run.Writes.Where(write => write.User == run.User && write.LacksPermission)
            .Select(write => ("The operator lacked a permission", (write with { Name = "", Namespace = "" }).Request)),
    ];
}
