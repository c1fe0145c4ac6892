namespace MiniKube.ControlPlane.Store.Space;

/// <summary>How much of the quota is used.</summary>
internal enum SpaceLevel
{
    /// <summary>Below 70%.</summary>
    Ample,

    /// <summary>From 70% on: time to compact or to raise the quota.</summary>
    Filling,

    /// <summary>From 95% on: writes are about to be refused.</summary>
    NearlyFull,
}

/// <summary>The result of a measurement.</summary>
/// <param name="Used">Size of all keys and values with their history.</param>
/// <param name="Quota">Size at which writes are refused; 0 or less for no quota.</param>
/// <param name="DiskFree">Free space on the disk of the data.</param>
/// <param name="LowWater">With less free space than this the disk counts as full, because deletes, compaction and recovery need it.</param>
/// <param name="LogShortage">Why the log cannot grow; null if it can.</param>
internal sealed record SpaceReading(long Used, long Quota, long DiskFree, long LowWater, string? LogShortage)
{
    private const double FillingAt = 0.70;
    private const double NearlyFullAt = 0.95;
    private const double SettledAt = 0.90;

    public double Ratio => Quota > 0 ? (double)Used / Quota : 0;

    public SpaceLevel Level => Ratio >= NearlyFullAt ? SpaceLevel.NearlyFull : Ratio >= FillingAt ? SpaceLevel.Filling : SpaceLevel.Ample;

    /// <summary>Why the disk counts as full; null if it does not.</summary>
    public string? DiskShortage =>
        LogShortage ?? (
            DiskFree < LowWater ? $"only {DiskFree} bytes are free on the disk, {LowWater} are reserved for emergencies" : null);

    /// <summary>The disk has a margin to the point at which it counts as full.</summary>
    public bool IsDiskSettled => LogShortage is null && DiskFree >= LowWater * 2;

    /// <summary>The quota has enough of a margin to clear the alarm.</summary>
    public bool IsQuotaSettled => Ratio < SettledAt;
}

/// <summary>The space of a member, for its services and its operators.</summary>
internal sealed record SpaceState(SpaceLevel Level, string? DiskShortage, string? Note)
{
    public static SpaceState Ample { get; } = new(SpaceLevel.Ample, null, null);
}
