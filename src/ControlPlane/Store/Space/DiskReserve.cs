using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Space;

/// <summary>
/// Reserves disk space with an otherwise unused file. It is released when the disk is full, because deletes, compaction, a snapshot and
/// recovery need some space in order to free more.
/// </summary>
internal sealed class DiskReserve(string path, long bytes) : IDiskReserve
{
    /// <summary>On a small disk, at most this fraction is reserved.</summary>
    private const int LargestPart = 8;

    public long Bytes => bytes;

    public bool IsHeld => File.Exists(path);

    public bool IsMissing => bytes > 0 && !IsHeld;

    /// <summary>The reserve of a member, limited by the size of its disk.</summary>
    public static DiskReserve For(string dataFolder, long wanted)
    {
        var total = new DriveInfo(Path.GetFullPath(dataFolder)).TotalSize;
        return new DiskReserve(Path.Combine(dataFolder, "member", "reserve"), Math.Min(wanted, total / LargestPart));
    }

    public bool TryHold()
    {
        if (!IsMissing) return true;
        try
        {
            using var file = new FileStream(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                PreallocationSize = bytes,
            }.WithMode(FileModes.PrivateFile));
            return true;
        }
        catch (IOException)
        {
            File.Delete(path);
            return false;
        }
    }

    public bool Release()
    {
        if (!IsHeld) return false;
        File.Delete(path);
        return true;
    }
}
