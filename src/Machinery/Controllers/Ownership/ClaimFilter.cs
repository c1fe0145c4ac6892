namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>What an owner requires of its objects besides their labels.</summary>
public sealed record ClaimFilter<T>
{
    /// <summary>An object that fails this is treated as if its labels did not match: it is released, or not adopted.</summary>
    public Func<T, bool> IsMember { get; init; } = _ => true;

    /// <summary>Other orphans are not adopted.</summary>
    public Func<T, bool> MayAdopt { get; init; } = _ => true;

    /// <summary>Other objects keep their owner reference when they no longer match, but do not count as the owner's.</summary>
    public Func<T, bool> MayRelease { get; init; } = _ => true;
}
