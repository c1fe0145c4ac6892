namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>What the members tell each other about their disks, so that one without room can leave the work to the others. Thread-safe.
/// </summary>
internal interface IDiskReports
{
    /// <summary>Whether this member's disk is full. It then stands for election late, and tells the others when they ask.</summary>
    bool IsDiskFull { set; }

    /// <summary>Whether this member has raised the NOSPACE alarm. While it stands aside it cannot clear the alarm, so it then tells the
    /// others that it has no room, and the leader clears it.</summary>
    bool HasAlarm { set; }

    /// <summary>Whether the other members that had room at the last <see cref="AskOthersAsync"/> are a majority of the store.</summary>
    bool HasMajorityWithRoom { get; }

    /// <summary>The members that had no room, or were not connected, at the last <see cref="AskOthersAsync"/>.</summary>
    IReadOnlyCollection<ulong> WithoutRoom { get; }

    /// <summary>Asks the other voters about their disks. One that is connected, but answers too late, keeps its last answer.</summary>
    Task AskOthersAsync(CancellationToken cancellationToken);

    /// <summary>If this member leads, it hands leadership to one that has room.</summary>
    /// <exception cref="ConsensusException">That member has not taken over in time.</exception>
    Task StepAsideAsync(CancellationToken cancellationToken);
}
