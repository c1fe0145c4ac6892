using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Snapshots;

/// <summary>A folder of the file system. Only its owner has access: mode 0700 for the folder, 0600 for files.</summary>
internal sealed class PosixSnapshotFolder : ISnapshotFolder
{
    private const int BufferBytes = 128 << 10;
    private readonly string _folder;
    private readonly bool _syncs;

    /// <summary>Uses the folder, and creates it if it does not exist.</summary>
    /// <param name="syncs">If false, nothing is synced.</param>
    public PosixSnapshotFolder(string folder, bool syncs = true)
    {
        (_folder, _syncs) = (folder, syncs);
        if (Directory.Exists(folder)) return;
        FileModes.CreatePrivateFolder(folder);
        if (syncs) DurableFiles.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(folder))!);
    }

    public IReadOnlyList<string> List() => [.. Directory.EnumerateFiles(_folder).Select(f => Path.GetFileName(f))];

    public long SizeOf(string name)
    {
        var file = new FileInfo(PathOf(name));
        return file.Exists ? file.Length : 0;
    }

    public Stream? Open(string name)
    {
        try
        {
            return new FileStream(
                PathOf(name), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, BufferBytes,
                FileOptions.Asynchronous | FileOptions.SequentialScan);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public DurableStream Create(string name) => new PeriodicSyncStream(new FileStream(PathOf(name), new FileStreamOptions
    {
        Mode = FileMode.CreateNew,
        Access = FileAccess.Write,
        Share = FileShare.Read | FileShare.Delete,
        Options = FileOptions.Asynchronous,
        BufferSize = BufferBytes,
    }.WithMode(FileModes.PrivateFile)), _syncs);

    public void Rename(string from, string to)
    {
        File.Move(PathOf(from), PathOf(to), overwrite: true);
        if (_syncs) DurableFiles.SyncFolder(_folder);
    }

    public void Delete(string name) => File.Delete(PathOf(name));

    private string PathOf(string name) => Path.Combine(_folder, name);
}
