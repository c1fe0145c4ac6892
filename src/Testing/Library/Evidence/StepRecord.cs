using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Evidence;

/// <summary>What a run has written from one wait of the scenario to the next, or before the scenario.</summary>
/// <param name="Title">As in <c>step 2: apply samples/resize.yaml</c>.</param>
internal sealed record StepRecord(string Title, IReadOnlyList<RecordedWrite> Writes)
{
    private const int MaxKinds = 6;

    /// <summary>The first is the operator's start.</summary>
    /// <param name="names">Those of the steps, as far as they are known.</param>
    public static List<StepRecord> Of(Outcome run, IReadOnlyList<string> names) =>
    [
        new("at its start", [.. run.Record.Writes.Where(write => write.IsOfStart)]),
        .. Enumerable.Range(0, run.Pauses.Count + 1).Select(index => new StepRecord(
            names.Count == 0 && run.Pauses.Count == 0 ? "in the scenario"
                : FormattableString.Invariant($"step {index + 1}{(index < names.Count ? $", {names[index]}" : "")}"),
            [.. run.Record.Writes.Where(write => !write.IsOfStart && write.Step == index)])),
    ];

    /// <summary>The operator's writes, as in <c>create pods (3 times), update widgets/status</c>.</summary>
    public string Summary()
    {
        var kinds = Writes.Where(write => write.Author == Author.Operator)
            .GroupBy(write => string.Join(' ', write.Text.Split(' ').Take(2)) + (write.Refusal is null ? "" : " refused"))
            .Select(same => same.Count() == 1 ? same.Key : $"{same.Key} ({Report.Count(same.Count(), "time")})").ToList();
        var others = kinds.Count > MaxKinds ? FormattableString.Invariant($" and {kinds.Count - MaxKinds} more") : "";
        return kinds is [] ? "nothing" : string.Join(", ", kinds.Take(MaxKinds)) + others;
    }

    public bool HasChangeBy(Author author) => Writes.Any(write => write.Author == author && write.Refusal is null);
}
