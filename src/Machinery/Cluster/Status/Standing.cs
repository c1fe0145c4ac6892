namespace MiniKube.Machinery.Cluster.Status;

/// <summary>What a machine can prove about being the member that its state folder describes.</summary>
public enum Standing
{
    /// <summary>It has the member's address, and nothing suggests that it is another machine.</summary>
    Member,

    /// <summary>It has the member's address, but other hardware. It runs as the member, whose disk may have moved. It does not remove the
    /// member, because it may also be a copy with a fixed address.</summary>
    OnOtherHardware,

    /// <summary>It is the member: it has that hardware, and the member does not answer at the address, which this machine has lost.
    /// </summary>
    Moved,

    /// <summary>It has neither the address nor known hardware, and the member does not answer. That may only be switched off.</summary>
    Unproven,

    /// <summary>It lacks the address, and the member answers there.</summary>
    Copy,
}
