using Microsoft.Win32.SafeHandles;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>A folder of the file system. Only its owner has access: mode 0700 for the folder, 0600 for files.</summary>
#pragma warning disable CA1001 // the event never makes a handle that would have to be given back
public sealed class PosixWalDisk : IWalDisk
#pragma warning restore CA1001
{
    private const int ZeroChunk = 256 << 10;
    private const int UrgentSyncBytes = 4 << 20;
    private static readonly TimeSpan ThrottlePause = TimeSpan.FromMilliseconds(10);
    private const int NoSpaceOnDevice = 28;
    private const int QuotaExceeded = 122;

    /// <summary>A segment is renamed, and opened for reading, while it is open. Windows allows that only if all handles do.</summary>
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
    private readonly string _folder;
    private readonly bool _syncs;
    private readonly ManualResetEventSlim _unthrottled = new();

    /// <summary>Uses the folder, and creates it if it does not exist.</summary>
    /// <param name="syncs">If false, nothing is synced, and the files are sparse.</param>
    public PosixWalDisk(string folder, bool syncs = true)
    {
        (_folder, _syncs) = (folder, syncs);
        if (Directory.Exists(folder)) return;
        FileModes.CreatePrivateFolder(folder);
        SyncFolder(Path.GetDirectoryName(Path.GetFullPath(folder))!);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List() => [.. Directory.EnumerateFiles(_folder).Select(f => Path.GetFileName(f))];

    /// <inheritdoc/>
    public IWalFile Create(string name, long size, bool throttled = false)
    {
        if (throttled) _unthrottled.Reset();
        else _unthrottled.Set();
        string path = Path.Combine(_folder, name);
        try
        {
            RequireRoom(path, size);
            using (SafeFileHandle handle = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, Shared))
            {
                FileModes.Set(path, FileModes.PrivateFile);
                if (_syncs) FillWithZeros(handle, size, throttled ? ZeroChunk : UrgentSyncBytes);
                else MakeSparse(handle, size);
            }

            SyncFolder(_folder);
            return Open(name);
        }
        catch (IOException failure)
        {
            File.Delete(path);
            if ((failure.HResult & 0xffff) is NoSpaceOnDevice or QuotaExceeded || IsFull(failure))
                throw new WalNoSpaceException($"no space left for a log segment of {size} bytes in {_folder}", failure);
            throw;
        }
    }

    /// <inheritdoc/>
    public void StopThrottling() => _unthrottled.Set();

    /// <inheritdoc/>
    public IWalFile Open(string name) =>
        new PosixFile(File.OpenHandle(Path.Combine(_folder, name), FileMode.Open, FileAccess.ReadWrite, Shared), _syncs);

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        File.Move(Path.Combine(_folder, from), Path.Combine(_folder, to), overwrite: true);
        SyncFolder(_folder);
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
        File.Delete(Path.Combine(_folder, name));
        SyncFolder(_folder);
    }

    /// <summary>
    /// A segment may use at most half of the free space, so that there is room for snapshots. Checking first is also cheaper than failing.
    /// </summary>
    private void RequireRoom(string path, long size)
    {
        var old = new FileInfo(path);
        long needed = size - (old.Exists ? old.Length : 0), free = new DriveInfo(Path.GetFullPath(_folder)).AvailableFreeSpace;
        if (needed > free / 2)
            throw new WalNoSpaceException($"no space left for a log segment of {size} bytes in {_folder}: only {free} bytes are free");
    }

    private static bool IsFull(IOException failure) =>
        failure.Message.Contains("No space left", StringComparison.OrdinalIgnoreCase)
        || failure.Message.Contains("not enough space", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Syncs regularly and pauses in between. Otherwise the disk would receive the whole segment at once, and every other sync would have
    /// to wait for it.
    /// </summary>
    private void FillWithZeros(SafeFileHandle handle, long size, int bytesPerSync)
    {
        if (RandomAccess.GetLength(handle) > size) RandomAccess.SetLength(handle, size);
        var zeros = new byte[Math.Min(size, ZeroChunk)];
        for (long at = 0; at < size; at += zeros.Length)
        {
            RandomAccess.Write(handle, zeros.AsSpan(0, (int)Math.Min(zeros.Length, size - at)), at);
            if (at > 0 && at % bytesPerSync == 0) DurableFiles.SyncData(handle);
            _unthrottled.Wait(ThrottlePause);
        }

        DurableFiles.SyncData(handle);
    }

    private static void MakeSparse(SafeFileHandle handle, long size)
    {
        if (RandomAccess.GetLength(handle) > 0) RandomAccess.SetLength(handle, 0);
        RandomAccess.SetLength(handle, size);
    }

    private void SyncFolder(string folder)
    {
        if (_syncs) DurableFiles.SyncFolder(folder);
    }

    internal sealed class PosixFile(SafeFileHandle handle, bool syncs = true) : IWalFile
    {
        public long Length { get; } = RandomAccess.GetLength(handle);

        public void Read(long offset, Span<byte> target)
        {
            while (!target.IsEmpty)
            {
                int got = RandomAccess.Read(handle, target, offset);
                if (got == 0) throw new EndOfStreamException("the log segment was truncated");
                target = target[got..];
                offset += got;
            }
        }

        public void Write(long offset, ReadOnlySpan<byte> bytes) => RandomAccess.Write(handle, bytes, offset);

        public void Sync()
        {
            if (syncs) DurableFiles.SyncData(handle);
        }

        public void Dispose() => handle.Dispose();
    }
}
