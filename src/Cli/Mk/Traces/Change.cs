using MiniKube.Machinery.Tracing;

namespace MiniKube.Cli.Mk.Traces;

/// <summary>One request, what led to it, and what followed from it. Pure.</summary>
internal sealed class Change
{
    /// <summary>How many pods of one batch are compared to choose the one that is followed.</summary>
    private const int MaxCandidates = 5;

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(5);

    private readonly HashSet<LinkedStep> _before;
    private readonly HashSet<string?> _owners;

    public Change(LinkedStep request)
    {
        Request = request;
        _before = [.. request.Ancestry().Skip(1).SelectMany(step => step.Parts.Prepend(step))];
        _owners = [.. _before.Where(step => step.Record.Kind == StepKind.Request).Select(step => step.Record.Subject)];
        _owners.Remove(request.Record.Subject);
        After = InOrder(request.Consequences(ReturnsToOwner));
        All = InOrder(_before.Union(After));
    }

    public LinkedStep Request { get; }

    /// <summary>The request and its consequences, in causal order.</summary>
    public IReadOnlyList<LinkedStep> After { get; }

    public IReadOnlyList<LinkedStep> All { get; }

    /// <summary>When the change first came to rest with nothing pending. A restart of its pod, hours later, still follows from it.
    /// </summary>
    public DateTimeOffset FirstRest()
    {
        HashSet<string?> pending = [];
        var end = Request.End;
        foreach (var step in After.TakeWhile(next => pending.Count > 0 || next.Record.Start - end < Rest))
        {
            if (step.End > end) end = step.End;
            if (step.Record.Pending is not null) pending.Add(step.Record.Subject);
            else if (step.Record.Wrote is not null) pending.Remove(step.Record.Subject);
        }

        return end;
    }

    /// <summary>The steps that tell the story: the first request with its parts, one pod of each batch, and nothing that had no effect.
    /// </summary>
    /// <param name="stopped">The subject at which the change has stopped, which is followed in any case.</param>
    /// <returns>The first of each set of like steps, with their number.</returns>
    public (Dictionary<LinkedStep, int> Steps, int OtherPods) MainSteps(string? stopped)
    {
        var others = OtherPods(stopped);
        var followed = Request.Consequences(step => ReturnsToOwner(step) || others.Contains(step));
        var times = InOrder(followed).GroupBy(Likeness).ToDictionary(like => like.First(), like => like.Count());
        HashSet<LinkedStep> needed = [Request, .. _before, .. times.Keys.Where(HasEffect)];
        foreach (var step in followed.OrderByDescending(s => s.Order).Where(needed.Contains))
        {
            if (step.Causes.Where(followed.Contains).MaxBy(cause => cause.Order) is { } cause) needed.Add(cause);
        }

        var first = All.First(step => step.Record.Kind == StepKind.Request);
        return (needed.Where(step => step.Record.Kind is not (StepKind.Part or StepKind.Frame) || IsTrouble(step))
            .Union(first.Parts).ToDictionary(step => step, step => times.GetValueOrDefault(step, 1)), others.Count);
    }

    /// <summary>Equal for the attempts of a retry or of a crash loop. Each attempt to create a pod has another name.</summary>
    private static object Likeness(LinkedStep step) => step.Record switch
    {
        { Problem: not null, Kind: StepKind.Request or StepKind.Part } r => (r.Name, r.Subject?.Split(' ')[0]),
        { Problem: not null, Kind: StepKind.Relay } r => (r.Name, r.Subject, r.Text),
        { Problem: not null } or { Kind: StepKind.Action } =>
            (step.Process, step.Record.Subject, step.Record.Text, step.Record.Problem, string.Join('\n', step.Record.Details)),
        { Kind: StepKind.Request, Name: "status" } r when step.Write is { Pending: null, Details: [var state] } => (r.Subject, state),
        _ => step,
    };

    private static LinkedStep[] InOrder(IEnumerable<LinkedStep> steps) => [.. steps.OrderBy(step => step.Order)];

    /// <summary>Whether the step fails or hangs, and not merely because a step within it does.</summary>
    private static bool IsTrouble(LinkedStep step) =>
        (step.Record.Problem is not null && step.Effects.All(inner => inner.Record.Problem is null))
        || (step.Record.Duration is null && step.Effects.All(inner => inner.Record.Duration is not null));

    /// <summary>The status of a pod changes its ReplicaSet and Deployment, but what they do next is not about this pod.</summary>
    private bool ReturnsToOwner(LinkedStep step) => step.Record.Kind == StepKind.Request && _owners.Contains(step.Record.Subject);

    private bool HasEffect(LinkedStep step) => IsTrouble(step) || step.Record switch
    {
        { Kind: StepKind.Request, Name: "status", Subject: { } claim } when claim.StartsWith("ResourceClaim ", StringComparison.Ordinal) =>
            step.Write is not null,
        { Kind: StepKind.Request, Name: "status" } => step.IsAboutPod && step.Write is { Pending: null },
        { Kind: StepKind.Request, Name: "update" or "patch" } own when own.Subject == Request.Record.Subject => false,
        // Endpoints and EndpointSlices matter only if they change the rules of a proxy.
        { Kind: StepKind.Request, Subject: { } subject } =>
            step.Write is not null && !subject.StartsWith("Endpoint", StringComparison.Ordinal),
        var other => other.Kind == StepKind.Action,
    };

    /// <summary>Of the pods that one step creates or deletes together, all but the one that has stopped, or else came farthest.</summary>
    private HashSet<LinkedStep> OtherPods(string? stopped) =>
    [
        .. After.Where(s => s is { IsAboutPod: true, Record: { Kind: StepKind.Request, Name: "create" or "delete" }, Write: not null })
            .GroupBy(request => (request.Parent, request.Record.Name)).Where(batch => batch.Count() > 1)
            .SelectMany(batch => batch.Except([batch.FirstOrDefault(request => request.Record.Subject == stopped) ?? Farthest(batch)])),
    ];

    /// <summary>When two pods become ready together, the event of one can do the work for both.</summary>
    private static LinkedStep Farthest(IEnumerable<LinkedStep> requests) => requests.Take(MaxCandidates).MaxBy(request =>
        new Change(request).After.LastOrDefault(s => s.Record.Kind == StepKind.Action && s.Record.Subject == request.Record.Subject)
            ?.Consequences(_ => false).DistinctBy(step => step.Record.Name).Count())!;
}
