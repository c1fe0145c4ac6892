using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.ControlPlane.Store.Wal;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Where a member keeps its data: the log and the snapshot files.</summary>
internal sealed record MemberStorage(IWalDisk Log, ISnapshotFolder Snapshots)
{
    /// <summary>Storage in a folder of the file system, created if it does not exist.</summary>
    /// <param name="syncs">If false, nothing is synced, and a crash of the machine can damage the data.</param>
    public static MemberStorage In(string dataFolder, bool syncs = true)
    {
        string member = Path.Combine(dataFolder, "member");
        FileModes.CreatePrivateFolder(member);
        return new MemberStorage(
            new PosixWalDisk(Path.Combine(member, "wal"), syncs), new PosixSnapshotFolder(Path.Combine(member, "snap"), syncs));
    }
}
