namespace MiniKube.Simulation.Tests.Store;

/// <summary>Typical bugs of replicated stores. The simulation plants them to prove that its checks find them.</summary>
public enum StoreBug
{
    None,

    /// <summary>A restarted member does not know whom it voted for.</summary>
    VoteNotPersisted,

    /// <summary>An entry of an earlier term counts as committed once a majority has it.</summary>
    OldTermCommittedByCount,

    /// <summary>A member acknowledges entries before they are durable.</summary>
    AckBeforeSync,

    /// <summary>A former leader that was paused answers reads, although there is a new leader.</summary>
    StaleReadAfterPause,

    /// <summary>A watch that starts before a compaction continues without the compacted events instead of being cancelled.</summary>
    WatchEventLostAtCompaction,

    /// <summary>A new leader restarts the time of every lease.</summary>
    LeaseRevivedByNewLeader,

    /// <summary>A member that was restored from a snapshot has no users and roles.</summary>
    RightsLostInSnapshot,

    /// <summary>A member that was restored from a snapshot does not expire its leases.</summary>
    LeaseForgottenInSnapshot,
}

/// <summary>The settings of one run, determined by its seed.</summary>
public sealed record StoreSettings
{
    public required int Seed { get; init; }

    /// <summary>1, 3 or 5.</summary>
    public int Founders { get; init; } = 3;

    /// <summary>The virtual seconds with faults.</summary>
    public int ChaosSeconds { get; init; } = 10;

    /// <summary>The virtual seconds for the recovery.</summary>
    public int CalmSeconds { get; init; } = 9;

    /// <summary>The average number of virtual milliseconds between two faults; 0 for none.</summary>
    public int FaultEvery { get; init; } = 700;

    public double Loss { get; init; }

    public double Duplication { get; init; }

    public int MaxDelayMillis { get; init; } = 3;

    public int MaxDiskMillis { get; init; } = 3;

    public int Clients { get; init; } = 3;

    /// <summary>The average number of virtual milliseconds a client waits between two operations.</summary>
    public int ThinkMillis { get; init; } = 60;

    /// <summary>The percentage of a client's operations that are compactions.</summary>
    public int Compactions { get; init; } = 4;

    /// <summary>The number of entries between two snapshots.</summary>
    public int SnapshotEvery { get; init; } = 60;

    /// <summary>The number of entries kept in memory for slow followers.</summary>
    public int CatchUp { get; init; } = 30;

    public bool PowerCuts { get; init; } = true;

    public bool Pauses { get; init; } = true;

    public bool Partitions { get; init; } = true;

    public bool FullDisks { get; init; }

    /// <summary>Any disk may become full or read-only, fail or hang, for some seconds.</summary>
    public bool SickDisks { get; init; }

    /// <summary>After the other faults, the disks of a minority have this sickness for a long time, and nobody else may suffer.</summary>
    public Disks.DiskSickness LongSickness { get; init; }

    /// <summary>How often a majority is disturbed beside a sick minority, and must then write again.</summary>
    public int Outages { get; init; }

    /// <summary>After the other faults, the disks of all members, or of all but one, are slow for a long time.</summary>
    public bool HasSlowMajority { get; init; }

    public int SlowSyncMillis { get; init; } = 2500;

    public bool BitFlips { get; init; }

    public bool MembershipChanges { get; init; }

    /// <summary>Users and roles exist and change, and authentication is enabled most of the time.</summary>
    public bool Auth { get; init; }

    /// <summary>The number of clients that compete for a lock, and of those that compete for an election.</summary>
    public int Rivals { get; init; }

    /// <summary>The size of keys and values, including history, at which writes are refused; 0 for no quota.</summary>
    public int Quota { get; init; }

    /// <summary>The NOSPACE alarm is cleared automatically; otherwise a client has to disarm it.</summary>
    public bool AlarmDisarmsItself { get; init; }

    /// <summary>The seconds of history that automatic compaction keeps; 0 turns it off.</summary>
    public int HistorySeconds { get; init; }

    /// <summary>The minimum length of a value.</summary>
    public int ValueBytes { get; init; }

    public StoreBug Bug { get; init; }

    /// <summary>Settings for a run with a planted bug, with frequent faults of the kind that exposes it.</summary>
    public static StoreSettings ForBug(StoreBug bug, int seed)
    {
        StoreSettings chaos = FromSeed(seed) with
        {
            Bug = bug,
            Founders = 3,
            ChaosSeconds = 10,
            FaultEvery = 200,
            FullDisks = false,
            SickDisks = false,
            BitFlips = false,
            MembershipChanges = false,
            PowerCuts = true,
            Pauses = false,
            Partitions = false,
            Clients = 3,
            ThinkMillis = 40,
            Auth = false,
            Rivals = 0,
            Quota = 0,
            HistorySeconds = 0,
            ValueBytes = 0,
        };
        return bug switch
        {
            StoreBug.VoteNotPersisted => chaos with { Partitions = true, MaxDelayMillis = 80 },
            StoreBug.OldTermCommittedByCount => chaos with { Partitions = true, MaxDiskMillis = 150, MaxDelayMillis = 3, Loss = 0 },
            StoreBug.StaleReadAfterPause => chaos with { Pauses = true, PowerCuts = false },
            StoreBug.WatchEventLostAtCompaction => chaos with
            {
                Compactions = 30,
                SnapshotEvery = 10,
                FaultEvery = 250,
                ThinkMillis = 15,
                MaxDelayMillis = 2,
                MaxDiskMillis = 2,
                Loss = 0,
                PowerCuts = false,
                Pauses = true,
            },
            StoreBug.LeaseRevivedByNewLeader => chaos with { FaultEvery = 0 },
            StoreBug.RightsLostInSnapshot => chaos with { Auth = true, SnapshotEvery = 10, CatchUp = 4 },
            StoreBug.LeaseForgottenInSnapshot => chaos with { SnapshotEvery = 10, CatchUp = 4 },
            _ => chaos,
        };
    }

    /// <summary>Settings for a run whose only fault is a long sickness of a minority's disks.</summary>
    public static StoreSettings ForSickness(Disks.DiskSickness sickness, int seed) => FromSeed(seed) with
    {
        LongSickness = sickness,
        Founders = seed % 4 == 3 ? 5 : 3,
        ChaosSeconds = 4,
        FaultEvery = 0,
        Loss = 0,
        MaxDelayMillis = 2,
        MaxDiskMillis = 2,
        MembershipChanges = false,
        Quota = 0,
    };

    public static StoreSettings ForOutages(int seed) => ForSickness(Disks.DiskSickness.None, seed) with
    {
        Outages = 3,
        AlarmDisarmsItself = true,
        ThinkMillis = 400,
    };

    public static StoreSettings ForSlowDisks(int syncMillis, int seed) => ForSickness(Disks.DiskSickness.None, seed) with
    {
        HasSlowMajority = true,
        SlowSyncMillis = syncMillis,
        Founders = seed % 5 == 4 ? 1 : 3,
        CalmSeconds = 9 + (syncMillis / 1000),
        ThinkMillis = 400,
    };

    /// <summary>The settings for a seed.</summary>
    public static StoreSettings FromSeed(int seed)
    {
        var random = new Random(seed * 31 + 5);
        return new StoreSettings
        {
            Seed = seed,
            Founders = random.Next(10) switch { 0 or 1 => 1, 2 or 3 => 5, _ => 3 },
            ChaosSeconds = random.Next(4, 11),
            FaultEvery = random.Next(8) == 0 ? 0 : random.Next(250, 1500),
            Loss = random.Next(2) == 0 ? 0 : random.NextDouble() * 0.1,
            Duplication = random.Next(2) == 0 ? 0 : random.NextDouble() * 0.1,
            MaxDelayMillis = random.Next(3) == 0 ? random.Next(5, 80) : 2,
            MaxDiskMillis = random.Next(3) == 0 ? random.Next(5, 120) : 2,
            Clients = random.Next(1, 4),
            ThinkMillis = random.Next(30, 150),
            SnapshotEvery = random.Next(3) == 0 ? 1000 : random.Next(8, 60),
            CatchUp = random.Next(4, 40),
            PowerCuts = random.Next(4) > 0,
            Pauses = random.Next(3) > 0,
            Partitions = random.Next(4) > 0,
            FullDisks = random.Next(4) == 0,
            BitFlips = random.Next(5) == 0,
            MembershipChanges = random.Next(3) == 0,
            Auth = random.Next(4) == 0,
            Rivals = random.Next(4) == 0 ? random.Next(2, 4) : 0,
            Quota = random.Next(5) == 0 ? random.Next(4_000, 12_000) : 0,
            ValueBytes = random.Next(4) == 0 ? random.Next(20, 120) : 0,
            AlarmDisarmsItself = random.Next(2) == 0,
            HistorySeconds = random.Next(5) == 0 ? random.Next(2, 5) : 0,
            SickDisks = random.Next(4) == 0,
        };
    }
}
