namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>
/// Chooses the first revision of a restored cluster. A backup cannot know which revisions were used after it was taken, by its own cluster
/// or by earlier restores of it. The revision therefore comes from the clock, which advances faster than any store writes.
/// </summary>
internal static class RestoredRevision
{
    /// <summary>The id of a value has 47 bits for its revision. The clock reaches this in the year 2109.</summary>
    public const long Max = (1L << 47) - 1;

    /// <summary>The step if the clock is wrong, and that of every restore by 0.3.0 or earlier.</summary>
    public const long FixedStep = 1_000_000_000;

    private const long RevisionsPerMillisecond = 50;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <param name="known">The highest revision that is known to have been used.</param>
    public static long After(long known, DateTimeOffset now)
    {
        var byClock = (long)(now - Epoch).TotalMilliseconds * RevisionsPerMillisecond;
        return byClock > known && byClock <= Max ? byClock : known + FixedStep;
    }
}
