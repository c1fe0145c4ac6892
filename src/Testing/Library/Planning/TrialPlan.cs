using MiniKube.Testing.Evidence;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Planning;

/// <summary>Derives the runs with faults from two runs without.</summary>
/// <param name="reference">Provides the points.</param>
/// <param name="second">Shows which names are the same in each run.</param>
internal sealed partial class TrialPlan(Outcome reference, Outcome second)
{
    private const int GeneratedLength = 5;

    /// <summary>Changes to these are not in the trace, and no operator acts on them as on a state.</summary>
    private static readonly string[] Heartbeats = ["leases.coordination.k8s.io", "events", "events.events.k8s.io"];

    private readonly List<JournalEntry> _changes = [.. reference.SearchedWrites.Where(write => write.Changed)];

    /// <summary>The kinds of fault for which the runs have no place, each with the reason.</summary>
    public IEnumerable<string> NotApplied()
    {
        if (reference.UpgradeStart is not null) return [];
        var names = All().Where(trial => !trial.IsRedundant).Select(trial => trial.Name).ToList();
        var noWatch = reference.Reads.Any(reads => reads.Watches > 0) ? null : "the operator watches nothing";
        var noStep = _changes.Exists(write => write.IsStep(reference.User)) ? null : "the scenario writes nothing";
        var streams = reference.Reads.Any(reads => reads.StreamsLists) ? "; its streaming lists are always current" : "";
        (string Start, string Line)[] kinds =
        [
            ("conflict ", "conflict: no write of the operator names a resource version"),
            ("pause ", "pause: no write of the operator gives Kubernetes' controllers anything to do"),
            ("missed edit ", "missed edit: no two steps in a row edit an object that the operator watches; a script is one step"),
            ("operator down ", $"operator down: {noStep}"),
            ("stale ", $"stale watch: {noWatch ?? "nothing changes that the operator watches"}"),
            ("expired ", $"expired watch: {noWatch ?? noStep ?? "no step changes anything that the operator watches"}"),
            ("restart ", $"restart with an old state: the operator reads none of the changed resources with resourceVersion=0{streams}"),
        ];
        return kinds.Where(kind => !names.Exists(name => name.StartsWith(kind.Start, StringComparison.Ordinal))).Select(kind => kind.Line);
    }

    public IEnumerable<Trial> All()
    {
        var points = _changes.Where(write => write.User == reference.User || write.OfUser)
            .Select(w => (Write: w, Point: PointOf(w))).ToList();
        var trials = reference.UpgradeStart is not null
            ? points.Where(p => !p.Point.IsStep).Select(p => Crash(p.Point))
            : points.SelectMany((p, i) => OfRequests(p.Write, p.Point, i > 0 ? points[i - 1] : null))
                .Concat(OfReads(points)).Concat(OfWatches(points));
        return trials.DistinctBy(trial => trial.Name);
    }

    private static Trial Crash(Point point) => new($"crash after {point}", point, Handling.Restart, Fault.CrashAfterWrite());

    private IEnumerable<Trial> OfWatches(List<(JournalEntry Write, Point Point)> points)
    {
        var watched = reference.Reads.Where(reads => reads.Watches > 0 && !Heartbeats.Contains(reads.Resource));
        foreach (var reads in watched.OrderBy(reads => reads.Resource, StringComparer.Ordinal))
        {
            foreach (var (write, point) in points)
            {
                var later = points.Where(p => p.Write.Sequence > write.Sequence).ToList();
                foreach (var trial in OfWatches(reads, write, point, later)) yield return trial;
            }
        }
    }

    private IEnumerable<Trial> OfRequests(JournalEntry write, Point point, (JournalEntry Write, Point Point)? previous)
    {
        if (point.IsStep)
        {
            var down = new Trial($"operator down during {point}", point, Handling.RestartAtRest, Fault.CrashAfterWrite());
            yield return down;
            if (IsUndoneByNextStep(write)) yield return Spanning(down, write, "and");
            yield break;
        }

        yield return Crash(point);
        yield return new($"pause after {point}", point, Handling.Release, Fault.HoldResponse()) { IsRedundant = !MovesKubernetes(write) };
        if (StartsWorkOnEditedObject(write))
        {
            yield return Crash(point) with
            {
                Name = $"next edit right after {point}",
                Handling = Handling.RestartAtRest,
                Spans = NextPause(write),
                MissesEdit = true,
            };
        }

        yield return new($"lost response to {point}", point, Handling.None, Fault.LoseResponse());

        // A request is refused before it is known to change anything. If the operator also sends this one without need, the fault waits
        // for the previous point, so that it does not hit one of those.
        var isRepeated = (point.Content is null || point.Ordinal > 1 || point.Verb == "patch")
            && reference.Writes.Concat(second.Writes).Any(w => w is { Changed: false, Reason: null } && point.IsAttempt(w));
        var after = isRepeated && previous is { } earlier && !point.IsAttempt(earlier.Write) ? earlier.Point : null;
        yield return new($"error at {point}", point, Handling.None, Fault.Unavailable()) { After = after };
        if (write.Conditional)
            yield return new($"conflict at {point}", point, Handling.None, Fault.Conflict(touch: true)) { After = after };
    }

    /// <summary>If the resource does not change before the next point, a fault from there has the same effect.</summary>
    private IEnumerable<Trial> OfWatches(ResourceReads reads, JournalEntry write, Point point,
        List<(JournalEntry Write, Point Point)> later)
    {
        var resource = reads.Resource;
        var stale = new Trial($"stale {resource} from {point}", point, Handling.Release, Fault.LagWatches().On(resource), resource);
        yield return stale with { IsRedundant = !Changes(resource, write, later.FirstOrDefault().Write) };

        // An operator that handles the next step without its new object in the cache may make a second one.
        if (!point.IsStep && write.GeneratedName && write.Resource == resource && NextPause(write) < reference.Pauses.Count)
            yield return Spanning(stale, write, "through");
        if (point.IsStep)
        {
            var expiry = Fault.ExpireWatches().On(resource);
            var expired = new Trial($"expired watch of {resource} from {point}", point, Handling.ReleaseAndRelist, expiry, resource);
            yield return expired with { IsRedundant = !Changes(resource, write, later.Find(p => p.Point.IsStep).Write) };
            if (write.Resource == resource && IsUndoneByNextStep(write)) yield return Spanning(expired, write, "through");
            if (write.Resource == resource && IsEdit(write) && IsEditedByNextStep(write))
                yield return expired with { Name = $"missed edit at {point}", Spans = NextPause(write), MissesEdit = true };
        }

        if (reads.AcceptsStale && write.Resource == resource)
            yield return new($"restart with {resource} from before {point}", point, Handling.Rewind, null, resource);
    }

    /// <summary>Whether the scenario deletes the object after its next pause, or makes it again.</summary>
    private bool IsUndoneByNextStep(JournalEntry step) => step.Code != 201 && _changes.Exists(next => next.IsStep(reference.User)
        && next.Target == step.Target && (next.Verb == "delete" || step.Verb == "delete")
        && NextPause(next) == NextPause(step) + 1);

    private bool IsEditedByNextStep(JournalEntry step) => _changes.Exists(next => next.IsStep(reference.User) && IsEdit(next)
        && next.Target == step.Target && NextPause(next) == NextPause(step) + 1);

    /// <summary>Whether this is the operator's first write of a workload in a step whose object the next step edits. Operators have work
    /// left until the pods are ready, and that takes long enough for a user's next edit.</summary>
    private bool StartsWorkOnEditedObject(JournalEntry write)
    {
        var ofStep = _changes.FindAll(other => other.Sequence > reference.ScenarioStart && NextPause(other) == NextPause(write));
        return write == ofStep.Find(own => own.User == reference.User && own.Resource.EndsWith(".apps", StringComparison.Ordinal))
            && ofStep.Exists(step => step.IsStep(reference.User) && IsEditedByNextStep(step));
    }

    private static bool IsEdit(JournalEntry write) => write is { Verb: "update" or "patch", Code: not 201 };

    /// <summary>Whether Kubernetes' controllers have something to do while the operator is paused after this write. They do not act on a
    /// status, or on a new object that only holds data.</summary>
    private bool MovesKubernetes(JournalEntry write) =>
        write is not ({ Subresource: "status" } or { Code: 201, Resource: "configmaps" or "secrets" })
        && _changes.SkipWhile(later => later.Sequence <= write.Sequence).TakeWhile(later => !later.IsStep(reference.User))
            .Any(later => later.User != reference.User);

    private Trial Spanning(Trial trial, JournalEntry write, string word) =>
        trial with { Name = $"{trial.Name} {word} the next step", Spans = NextPause(write) };

    private int NextPause(JournalEntry write) => reference.Pauses.Count(pause => pause.Sequence < write.Sequence);

    private bool Changes(string resource, JournalEntry from, JournalEntry? until) => _changes.Exists(write =>
        write.Resource == resource && write.Sequence >= from.Sequence && write.Sequence < (until?.Sequence ?? long.MaxValue));

    /// <summary>The ways to describe a request, from the most exact to the one without names.</summary>
    private Point[] DescriptionsOf(JournalEntry request)
    {
        var name = _changes.Exists(w => w.GeneratedName && (w.Resource, w.Name) == (request.Resource, request.Name))
            ? $"{request.Name[..^GeneratedLength]}*"
            : request.Name;
        var point = new Point(request.User, request.User != reference.User, request.Verb, request.Resource, request.Subresource,
            request.Namespace, name);
        var unnamed = point with { Name = null };
        return [point, unnamed, point with { Namespace = null }, unnamed with { Namespace = null }];
    }

    private Point PointOf(JournalEntry write)
    {
        var candidates = DescriptionsOf(write);
        var repeated = Array.Find(candidates, candidate => second.SearchedWrites.Any(candidate.Matches)) ?? candidates[0];
        repeated = repeated with { Number = Count(repeated), IsOfStart = write.Sequence <= reference.ScenarioStart };
        var exact = repeated with { Content = write.Content };
        return second.SearchedWrites.Any(exact.Matches) ? exact with { Ordinal = Count(exact) } : repeated.ByNumber();

        int Count(Point like) => _changes.Count(w => w.Sequence <= write.Sequence && like.Matches(w));
    }
}
