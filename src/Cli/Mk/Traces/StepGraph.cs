using MiniKube.Machinery.Tracing;

namespace MiniKube.Cli.Mk.Traces;

/// <summary>A recorded step, with its causes and effects in all processes.</summary>
internal sealed class LinkedStep(string process, StepRecord record)
{
    public string Process => process;

    public StepRecord Record => record;

    /// <summary>Its place among all steps. That of a cause is always lower.</summary>
    public int Order { get; set; }

    public List<LinkedStep> Causes { get; } = [];

    public List<LinkedStep> Effects { get; } = [];

    /// <summary>Of several causes, the one that belongs to the latest request from outside.</summary>
    public LinkedStep? Parent { get; set; }

    /// <summary>Where its line of parents begins.</summary>
    public LinkedStep Origin { get => field ?? this; set; }

    public DateTimeOffset End => record.Start + (record.Duration ?? TimeSpan.Zero);

    public bool IsAboutPod => record.Subject?.StartsWith("Pod ", StringComparison.Ordinal) == true;

    /// <summary>For a request: its steps in the API server and, below those, in the store.</summary>
    public IEnumerable<LinkedStep> Parts => PartsOf(this).SelectMany(part => PartsOf(part).Prepend(part));

    /// <summary>For a request: the part that stored its subject.</summary>
    public StepRecord? Write => PartsOf(this).Select(p => p.Record).LastOrDefault(p => p.Wrote is not null && p.Subject == record.Subject);

    /// <summary>This step, its parent, and so on.</summary>
    public IEnumerable<LinkedStep> Ancestry()
    {
        for (var step = this; step is not null; step = step.Parent) yield return step;
    }

    /// <summary>This step and all that it has led to.</summary>
    /// <param name="isExcluded">A step that is left out, with what follows from it alone.</param>
    public HashSet<LinkedStep> Consequences(Func<LinkedStep, bool> isExcluded)
    {
        HashSet<LinkedStep> found = [this];
        for (Stack<LinkedStep> open = new([this]); open.TryPop(out var step);)
        {
            foreach (var effect in step.Effects.Where(e => !isExcluded(e) && found.Add(e))) open.Push(effect);
        }

        return found;
    }

    private static IEnumerable<LinkedStep> PartsOf(LinkedStep step) => step.Effects.Where(e => e.Record.Kind == StepKind.Part);
}

/// <summary>Joins the steps of all processes: by the IDs of their spans, and across watches by the resourceVersion that one step wrote and
/// another saw. The processes share a clock, so the order of their starts is a causal order. Pure.</summary>
internal sealed class StepGraph
{
    private readonly Dictionary<string, int> _lastSettled = [];

    public StepGraph(IEnumerable<(string Process, StepRecord Record)> recorded)
    {
        var all = recorded.Select(r => new LinkedStep(r.Process, r.Record)).ToLookup(s => s.Record.Kind == StepKind.Gap);
        Gaps = [.. all[true]];
        // A long step is recorded twice. A request starts together with its first part.
        Steps = [.. all[false].GroupBy(s => s.Record.Id).Select(same => same.MaxBy(s => s.Record.Duration is not null)!)
            .OrderBy(s => s.Record.Start).ThenByDescending(s => s.Record.Duration ?? TimeSpan.MaxValue)];
        Link();
    }

    public IReadOnlyList<LinkedStep> Steps { get; }

    public IReadOnlyList<LinkedStep> Gaps { get; }

    /// <summary>Whether a later write, of any change, has left the subject of this one with nothing pending.</summary>
    public bool IsSettledAfter(LinkedStep write) => _lastSettled.GetValueOrDefault(write.Record.Subject!) > write.Order;

    /// <summary>The requests that changed an object or tried to, the latest first. One that follows from another, as the binding of a pod
    /// follows from its creation, is a part of that change.</summary>
    public IReadOnlyList<LinkedStep> ChangesOf(string subject)
    {
        return [.. Steps.Where(IsChange).Select(request => request.Ancestry().Last(IsChange)).Distinct().OrderByDescending(s => s.Order)];

        bool IsChange(LinkedStep step) =>
            step.Record is { Kind: StepKind.Request, Name: not "status" } request && request.Subject == subject
            && (request.Problem is not null || request.Duration is null || step.Write is not null);
    }

    /// <summary>Whether an event only brings a controller its own write. If there is another cause, that is what it acts on.</summary>
    private static bool IsEcho(LinkedStep cause, LinkedStep step) =>
        cause is { Record.Saw: not null, Parent.Parent.Parent: { Record.Kind: StepKind.Relay } writer }
        && (writer.Record.Name, writer.Record.Subject) == (step.Record.Name, step.Record.Subject);

    private void Link()
    {
        Dictionary<string, LinkedStep> byId = [];
        Dictionary<(string? Subject, string? Version), LinkedStep> writes = [];
        foreach (var (order, step) in Steps.Index())
        {
            var record = step.Record;
            step.Order = order;
            step.Causes.AddRange(record.Causes.Select(id => byId.GetValueOrDefault(id))
                .Append(writes.GetValueOrDefault((record.Subject, record.Saw))).OfType<LinkedStep>());
            if (step.Causes.Exists(cause => !IsEcho(cause, step))) step.Causes.RemoveAll(cause => IsEcho(cause, step));
            foreach (var cause in step.Causes) cause.Effects.Add(step);
            step.Parent = step.Causes.MaxBy(cause => (cause.Origin.Record.Kind == StepKind.Request, cause.Origin.Order, cause.Order));
            step.Origin = step.Parent?.Origin ?? step;
            byId[record.Id] = step;
            if (record is not { Wrote: not null, Subject: { } subject }) continue;
            writes[(subject, record.Wrote)] = step;
            if (record.Pending is null) _lastSettled[subject] = order;
        }
    }
}
