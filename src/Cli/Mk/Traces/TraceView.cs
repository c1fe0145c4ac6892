using System.Text.Json.Serialization;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Cli.Mk.Traces;

/// <summary>A step as users see it. Times are in milliseconds.</summary>
/// <param name="Cause">The ID of the nearest cause that is shown.</param>
/// <param name="At">Since the first step.</param>
/// <param name="Took">Null if it has not ended.</param>
/// <param name="Times">How often it happened in the same way. The other members are those of the first time.</param>
internal sealed record StepView(string Id, string? Cause, string Process, string Name, bool IsPart, string? Subject, double At,
    double? Took, string Text, string Source, string? Problem, IReadOnlyList<string> Details, int Times);

/// <summary>A change as <c>mk trace</c> prints it, and as the console draws it.</summary>
/// <param name="State">done, failed, running, stuck or refused.</param>
/// <param name="Summary">The state in words, with the place where the change has stopped.</param>
/// <param name="OtherPods">The number of pods whose steps are left out.</param>
/// <param name="Earlier">The number of earlier changes of the object that are still recorded.</param>
/// <param name="Incomplete">The processes that have skipped steps since the change began.</param>
internal sealed record TraceView(string Subject, DateTimeOffset Start, string State, string Summary, string? Reason,
    IReadOnlyList<StepView> Steps, int AllSteps, int OtherPods, int Earlier, IReadOnlyList<string> Incomplete)
{
    /// <summary>A gap is recorded a few seconds after it has begun.</summary>
    private static readonly TimeSpan GapDelay = TimeSpan.FromSeconds(5);

    public static TraceView Of(Change change, ChangeOutcome outcome, StepGraph graph, bool showsAll)
    {
        var (subject, start, end) = (change.Request.Record.Subject!, change.All[0].Record.Start, change.All.Max(step => step.End));
        var (shown, otherPods) = showsAll ? (change.All.ToDictionary(step => step, _ => 1), 0)
            : change.MainSteps(outcome.Stop?.Record.Subject);
        var causes = ShownCauses(change.All, shown.ContainsKey);
        return new TraceView(subject, start, outcome.State.ToString().ToLowerInvariant(), Summarize(outcome, change.FirstRest() - start),
            outcome.Reason, [.. change.All.Where(shown.ContainsKey).Select(step => ViewOf(step, causes[step], start, shown[step]))],
            change.All.Count, otherPods, graph.ChangesOf(subject).Count(other => other.Order < change.Request.Order),
            [.. graph.Gaps.Where(gap => gap.End >= start && gap.Record.Start <= end + GapDelay)
                .Select(gap => gap.Process).Distinct()]);
    }

    private static Dictionary<LinkedStep, LinkedStep?> ShownCauses(IReadOnlyList<LinkedStep> steps, Func<LinkedStep, bool> isShown)
    {
        Dictionary<LinkedStep, LinkedStep?> nearest = [];
        foreach (var step in steps)
            nearest[step] = step.Causes.Select(c => isShown(c) ? c : nearest.GetValueOrDefault(c)).MaxBy(cause => cause?.Order);
        return nearest;
    }

    private static StepView ViewOf(LinkedStep step, LinkedStep? cause, DateTimeOffset start, int times)
    {
        var r = step.Record;
        return new StepView(r.Id, cause?.Record.Id, step.Process, r.Name, r.Kind == StepKind.Part, r.Subject,
            (r.Start - start).TotalMilliseconds, r.Duration?.TotalMilliseconds, r.Text, r.Source, r.Problem,
            [.. r.Details, .. r.Name == "status" ? step.Write?.Details ?? [] : []], times);
    }

    private static string Summarize(ChangeOutcome outcome, TimeSpan took)
    {
        if (outcome.Stop is not { } stop)
            return $"Done after {TraceText.Duration(took.TotalMilliseconds)}{(outcome.Reason is null ? "" : ", but more may follow")}.";
        if (outcome.State == ChangeState.Done) return $"Taken over by a later change. {outcome.Waiting}";
        var place = stop.Record.Wrote is null ? $" at \"{stop.Record.Name}\" in {stop.Process}" : "";
        return $"{(outcome.State == ChangeState.Running ? "Under way" : outcome.State)}{place}. {outcome.Waiting}".TrimEnd();
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(TraceView))]
internal sealed partial class TraceJson : JsonSerializerContext;
