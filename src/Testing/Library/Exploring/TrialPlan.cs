namespace MiniKube.Testing.Exploring;

/// <summary>Derives the runs with faults from two runs without.</summary>
/// <param name="reference">Provides the points.</param>
/// <param name="second">Shows which names are the same in each run.</param>
internal sealed class TrialPlan(Outcome reference, Outcome second)
{
    private const int GeneratedLength = 5;

    /// <summary>Changes to these are not in the trace, and no operator acts on them as on a state.</summary>
    private static readonly string[] Heartbeats = ["leases.coordination.k8s.io", "events", "events.events.k8s.io"];

    private readonly List<Write> _changes = [.. reference.Writes.Where(write => write.Changed)];

    /// <exception cref="TestClusterException">The options select no fault.</exception>
    public List<Trial> Select(ExploreOptions options)
    {
        var all = All().DistinctBy(trial => trial.Name).ToList();
        if (all.Find(trial => trial.Name == options.Only) is { } named) return [named];
        var selected = all.FindAll(trial => !trial.IsRedundant && trial.Matches(options.Only ?? "*") && !options.Skip.Any(trial.Matches));
        return selected.Count > 0 ? selected : throw new TestClusterException("Only and Skip leave no fault to run. The faults are:\n  "
            + string.Join("\n  ", all.Where(trial => !trial.IsRedundant).Select(trial => trial.Name)));
    }

    private IEnumerable<Trial> All()
    {
        var points = _changes.Where(write => write.User == reference.User || write.IsOfUser)
            .Select(w => (Write: w, Point: PointOf(w))).ToList();
        foreach (var trial in points.SelectMany((p, i) => OfRequests(p.Write, p.Point, i > 0 ? points[i - 1] : null))) yield return trial;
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

    private IEnumerable<Trial> OfRequests(Write write, Point point, (Write Write, Point Point)? previous)
    {
        if (point.IsStep)
        {
            yield return new($"operator down during {point}", point, Handling.RestartAtRest, point.Starts(Fault.CrashAfterWrite()));
            yield break;
        }

        yield return new($"crash after {point}", point, Handling.Restart, point.IsHitBy(Fault.CrashAfterWrite()));
        yield return new($"lost response to {point}", point, Handling.None, point.IsHitBy(Fault.LoseResponse()));

        // A request is refused before it is known to change anything. If the operator also sends this one without need, the fault waits
        // for the previous point, so that it does not hit one of those.
        var isRepeated = reference.Writes.Concat(second.Writes).Any(w => w is { Changed: false, Reason: null } && point.IsAttempt(w));
        var after = isRepeated && previous is { } earlier && !point.IsAttempt(earlier.Write) ? earlier.Point : null;
        yield return new($"error at {point}", point, Handling.None, point.IsHitBy(Fault.Unavailable(), after));
        if (write.Conditional)
            yield return new($"conflict at {point}", point, Handling.None, point.IsHitBy(Fault.Conflict(touch: true), after));
    }

    /// <summary>If the resource does not change before the next point, a fault from there has the same effect.</summary>
    private IEnumerable<Trial> OfWatches(Reads reads, Write write, Point point, List<(Write Write, Point Point)> later)
    {
        var resource = reads.Resource;
        yield return new($"stale {resource} from {point}", point, Handling.Release, point.Starts(Fault.LagWatches().On(resource)), resource)
        {
            IsRedundant = !Changes(resource, write, later.FirstOrDefault().Write),
        };
        if (point.IsStep)
        {
            var expiry = point.Starts(Fault.ExpireWatches().On(resource));
            yield return new($"expired watch of {resource} from {point}", point, Handling.ReleaseAndRelist, expiry, resource)
            {
                IsRedundant = !Changes(resource, write, later.Find(p => p.Point.IsStep).Write),
            };
        }

        if (reads.AcceptsStale && write.Resource == resource)
            yield return new($"restart with {resource} from before {point}", point, Handling.Rewind, null, resource);
    }

    private bool Changes(string resource, Write from, Write? until) => _changes.Exists(write =>
        write.Resource == resource && write.Sequence >= from.Sequence && write.Sequence < (until?.Sequence ?? long.MaxValue));

    private Point PointOf(Write write)
    {
        var name = _changes.Exists(w => w.GeneratedName && (w.Resource, w.Name) == (write.Resource, write.Name))
            ? $"{write.Name[..^GeneratedLength]}*"
            : write.Name;
        var point = new Point(write.User, write.User != reference.User, write.Verb, write.Resource, write.Subresource, write.Namespace,
            name);
        var unnamed = point with { Name = null };
        Point[] candidates = [point, unnamed, point with { Namespace = null }, unnamed with { Namespace = null }];
        var repeated = Array.Find(candidates, candidate => second.Writes.Any(candidate.Matches)) ?? point;
        return repeated with { Ordinal = _changes.Count(w => w.Sequence <= write.Sequence && repeated.Matches(w)) };
    }
}
