using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Addons.Storage;

/// <summary>The folders of the volumes of this node.</summary>
internal sealed class VolumeFolders(string root)
{
    /// <summary>Containers run as any user, so everybody may write. Only root can get into the folder above.</summary>
    private const UnixFileMode ForEverybody = (UnixFileMode)0b111_111_111;

    private const UnixFileMode ForRoot = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public string PathOf(string volume) => Path.Combine(root, volume);

    /// <summary>The folder and its mode are on the disk when this returns, because nothing creates it once the volume exists.</summary>
    public void Create(string volume)
    {
        Directory.CreateDirectory(root, ForRoot);
        File.SetUnixFileMode(Directory.CreateDirectory(PathOf(volume)).FullName, ForEverybody);
        foreach (var folder in (string[])[PathOf(volume), root]) DurableFiles.SyncFolder(folder);
    }

    /// <summary>A folder can be older than its volume, and have data, after the cluster was restored from a backup.</summary>
    public void DeleteIfEmpty(string volume)
    {
        if (Directory.Exists(PathOf(volume)) && !Directory.EnumerateFileSystemEntries(PathOf(volume)).Any()) Delete(volume);
    }

    /// <summary>Deletes the folder with its data. A container that still runs can change the folder meanwhile.</summary>
    public void Delete(string volume) => FolderRemoval.Remove(PathOf(volume));

    /// <summary>Deletes the folder. Returns false if that takes longer than the limit.</summary>
    public bool TryDelete(string volume, TimeSpan limit, TimeProvider time)
    {
        using var turn = new CancellationTokenSource(limit, time);
        return FolderRemoval.TryRemove(PathOf(volume), turn.Token);
    }
}
