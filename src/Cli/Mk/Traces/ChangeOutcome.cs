using MiniKube.Machinery.Tracing;

namespace MiniKube.Cli.Mk.Traces;

internal enum ChangeState
{
    Done,
    Failed,
    Running,
    Stuck,
    Refused,
}

/// <summary>How far a change has come. Pure.</summary>
/// <param name="Stop">The step that fails or hangs, or else the write that nobody has acted on. Null if nothing was left.</param>
/// <param name="Waiting">What waits for what.</param>
internal sealed record ChangeOutcome(ChangeState State, LinkedStep? Stop = null, string? Waiting = null, string? Reason = null)
{
    /// <summary>The first attempts often fail, such as a probe of a container that is still starting.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <param name="whyDown">Says why no process of a component works; null if one does.</param>
    public static ChangeOutcome Of(Change change, StepGraph graph, Func<string, string?> whyDown, DateTimeOffset now)
    {
        var request = change.Request;
        if (request.Record.Problem is { } refusal)
        {
            // A write that the store has not confirmed may have been applied.
            var stop = request.Parts.LastOrDefault(p => p.Record.Problem is not null) ?? request;
            return new(stop.Record.Name is "storage" or "commit" ? ChangeState.Failed : ChangeState.Refused, stop, null, refusal);
        }

        if (request.Record.Duration is null)
            return new(StateSince(request, now), request.Parts.LastOrDefault(p => p.Record.Duration is null) ?? request,
                "The request has not been answered.", whyDown(request.Process));

        var bySubject = change.After.ToLookup(step => step.Record.Subject);
        return change.After.Where(step => step.Record is { Wrote: not null, Subject: not null }).GroupBy(write => write.Record.Subject!)
            .Select(writes => writes.Last().Record switch
            {
                { Problem: { } problem } =>
                    new(ChangeState.Failed, writes.Last(), $"{writes.Key} has failed for good; a controller may try another.", problem),
                { Pending: null } => new(ChangeState.Done),
                { Pending.What: var what } when graph.IsSettledAfter(writes.Last()) =>
                    writes.Key == request.Record.Subject && graph.ChangesOf(writes.Key).Any(later => IsOfUser(later, after: writes.Last()))
                        ? new(ChangeState.Done, writes.Last(), $"Until then, {writes.Key} waited for {what}.")
                        : new(ChangeState.Done),
                _ => OfObject([.. writes], [.. bySubject[writes.Key]], whyDown, now),
            })
            .MaxBy(outcome => (outcome.State, outcome.Reason is not null, outcome.Stop?.IsAboutPod)) ?? new(ChangeState.Done);
    }

    private static ChangeOutcome OfObject(LinkedStep[] writes, LinkedStep[] steps, Func<string, string?> whyDown, DateTimeOffset now)
    {
        var (last, pending) = (writes[^1], writes[^1].Record.Pending!);
        var since = Enumerable.Reverse(writes).TakeWhile(w => w.Record.Pending is { } p && p.Component == pending.Component).Last();
        LinkedStep[] reactions = [.. steps.Where(step => step.End > since.Record.Start || step.Record.Duration is null)
            .Where(step => step.Process.StartsWith(pending.Component ?? "", StringComparison.Ordinal))];
        var waiting = new ChangeOutcome(StateSince(since, now), last, $"{last.Record.Subject} waits for {pending.What}.");
        if (pending.Component is { } component && whyDown(component) is { } down)
            return waiting with { State = ChangeState.Stuck, Reason = down };
        if (reactions.LastOrDefault(step => step.Record.Problem is not null && !IsOvercome(step, reactions)) is { } failed)
        {
            // A container in a crash loop is ready for a moment each time.
            var first = steps.First(step => step.Record.Problem is not null && IsSameStep(step, failed));
            return waiting with { State = StateSince(first, now), Stop = failed, Reason = failed.Record.Problem };
        }

        if (reactions.LastOrDefault(step => step.Record.Duration is null) is { } busy)
            return waiting with { State = ChangeState.Running, Stop = busy };
        return reactions.Length == 0 && waiting.State == ChangeState.Stuck
            ? waiting with { Reason = "It is stored, but nobody has acted on it." }
            : waiting with { State = pending.Component is null && IsUntouched(last) ? waiting.State : ChangeState.Running };
    }

    /// <summary>A user's own write, or a deletion that a finalizer holds, to which nothing has responded.</summary>
    private static bool IsUntouched(LinkedStep write) =>
        (write.Origin == write.Parent || write.Parent?.Record.Name is "delete" or "deletecollection")
        && write.Effects.All(effect => effect.Record.Kind == StepKind.Part);

    private static bool IsOfUser(LinkedStep request, LinkedStep after) => request.Order > after.Order && request.Parent is null;

    private static ChangeState StateSince(LinkedStep step, DateTimeOffset now) =>
        now - step.Record.Start < Patience ? ChangeState.Running : ChangeState.Stuck;

    /// <summary>Whether the same step has succeeded since. For a frame, any action shows that.</summary>
    private static bool IsOvercome(LinkedStep failed, LinkedStep[] steps) => steps.Any(later =>
        later.Record is { Problem: null, Duration: not null } && later.Record.Start >= failed.End
        && (failed.Record.Kind == StepKind.Frame ? later.Record.Kind == StepKind.Action : IsSameStep(later, failed)));

    private static bool IsSameStep(LinkedStep a, LinkedStep b) =>
        a.Record.Name == b.Record.Name && a.Record.Container == b.Record.Container;
}
