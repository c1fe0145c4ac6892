namespace MiniKube.ControlPlane.Store.Space;

/// <summary>Disk space that a member sets aside for the time when its disk is full.</summary>
internal interface IDiskReserve
{
    long Bytes { get; }

    /// <summary>Whether space should be reserved, but is not.</summary>
    bool IsMissing { get; }

    /// <summary>Reserves the space; false if the disk does not have it.</summary>
    bool TryHold();

    /// <summary>Releases the space; false if it was not reserved.</summary>
    bool Release();
}
