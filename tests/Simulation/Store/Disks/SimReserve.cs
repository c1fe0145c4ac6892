using MiniKube.ControlPlane.Store.Space;

namespace MiniKube.Simulation.Tests.Store.Disks;

/// <summary>The space that a member sets aside on its machine. Like the file, it outlives the process.</summary>
internal sealed class SimReserve : IDiskReserve
{
    public long Bytes => Machine.DiskBytes / 8;

    public bool IsMissing { get; private set; }

    public bool TryHold()
    {
        IsMissing = false;
        return true;
    }

    public bool Release()
    {
        bool wasHeld = !IsMissing;
        IsMissing = true;
        return wasHeld;
    }
}
