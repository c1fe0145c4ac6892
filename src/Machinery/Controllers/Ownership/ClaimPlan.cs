using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>
/// Which objects an owner keeps, which orphans it adopts, and which objects it releases because their labels no longer match.
/// </summary>
internal sealed record ClaimPlan<T>(IReadOnlyList<T> Keep, IReadOnlyList<T> Adopt, IReadOnlyList<T> Release)
    where T : class, IKubeObject
{
    /// <param name="candidates">The owner's objects and orphans; objects of other owners are ignored.</param>
    public static ClaimPlan<T> For(IKubeObject owner, Selector selector, IEnumerable<T> candidates, ClaimFilter<T>? filter = null)
    {
        filter ??= new ClaimFilter<T>();
        var (keep, adopt, release) = (new List<T>(), new List<T>(), new List<T>());
        foreach (var candidate in candidates.Where(c => c.Namespace == owner.Namespace))
        {
            var matches = selector.Matches(candidate.Labels) && filter.IsMember(candidate);
            if (candidate.ControllerRef is { } reference)
            {
                if (reference.Uid != owner.Uid) continue;
                if (matches) keep.Add(candidate);
                else if (!owner.IsBeingDeleted && filter.MayRelease(candidate)) release.Add(candidate);
            }
            else if (matches && !owner.IsBeingDeleted && !candidate.IsBeingDeleted && filter.MayAdopt(candidate))
            {
                adopt.Add(candidate);
            }
        }

        return new ClaimPlan<T>(keep, adopt, release);
    }
}
