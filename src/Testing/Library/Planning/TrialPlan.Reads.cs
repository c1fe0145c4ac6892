using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Planning;

/// <summary>The faults that fail a get or a list.</summary>
internal sealed partial class TrialPlan
{
    /// <summary>Fails each read once after each step. A read that finds its object differs from one that does not, because an operator
    /// that takes an error for "not found" does harm only if the object exists.</summary>
    private IEnumerable<Trial> OfReads(List<(JournalEntry Write, Point Point)> points)
    {
        var steps = points.Where(p => p.Point.IsStep).Select(p => p.Write.Sequence).ToList();
        var firstReads = reference.ReadRequests
            .DistinctBy(read => (read.Request, read.Code, Step: steps.Count(step => step <= read.Sequence)));
        var planned = new List<(Point Read, Point? After)>();
        foreach (var read in firstReads)
        {
            if (Array.Find(DescriptionsOf(read), like => second.ReadRequests.Any(like.IsAttempt)) is not { } point) continue;
            var earlier = points.FindAll(p => p.Write.Sequence <= read.Sequence);
            var after = earlier.FindLast(p => p.Point.IsStep || p.Write.Target == read.Target).Point;
            if (planned.Contains((point, after))) continue;

            planned.Add((point, after));
            var number = planned.Count(other => other.Read == point);
            var numbered = point with { Number = number, Ordinal = number, IsOfStart = after?.IsOfStart ?? true };
            yield return new Trial($"error at {numbered}", numbered, Handling.None, Fault.Unavailable().Times(1)) { After = after };
        }
    }
}
