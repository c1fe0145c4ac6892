using System.Collections.Concurrent;
using FASTER.core;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>
/// The files of FasterKV, one for each segment. If a write fails, the data stays in memory until another write succeeds: FasterKV itself
/// would wait for a full disk forever. Nothing is synced, because the files are not needed after the process ends. Writes bypass the page
/// cache if the file system allows it (<see cref="DirectFile"/>), because the log's syncs would have to wait for large amounts of dirty
/// pages.
/// </summary>
/// <param name="written">Receives the duration of every write.</param>
internal sealed class ValueDevice(string path, Action<TimeSpan>? written)
    : StorageDeviceBase(path, SectorBytes, Devices.CAPACITY_UNSPECIFIED)
{
    /// <summary>
    /// FasterKV aligns memory and file positions to this. With the sector size of most disks, which is smaller than a memory page, every
    /// page of a direct write reached the disk in two pieces: writing 2 MB took 67 ms instead of 3, and the log could not be synced
    /// meanwhile.
    /// </summary>
    private const uint SectorBytes = 4096;
    private const uint Failed = 5;

    /// <summary>Bytes written at once, so that the log's syncs can run in between.</summary>
    private const int Slice = 512 << 10;

    private readonly string _path = path;
    private readonly ConcurrentDictionary<int, SafeFileHandle> _files = new();
    private readonly ConcurrentDictionary<int, DirectFile> _direct = new();
    private readonly ConcurrentDictionary<(int Segment, ulong Address), byte[]> _unwritten = new();

#pragma warning disable CA2213 // who writes after Dispose must be able to see that it is too late
    private readonly BlockingCollection<Action> _writes = new(boundedCapacity: 1024);
#pragma warning restore CA2213
    private readonly Lock _gate = new();

    /// <summary>Keeps a repeated write from creating the file of a removed segment again.</summary>
    private readonly Lock _removing = new();
    private Thread? _writer;

    /// <summary>The last segment that was written. Used by the writer thread only.</summary>
    private int _newest = -1;

    /// <summary>
    /// Renames existing files to the first segments of a new device, whatever they contain: a segment is always written before it is read.
    /// Their blocks are already allocated, and do not have to be freed first. The longest files come first, because the first segments are
    /// certain to be overwritten and the first to be deleted. On a full disk some files may be empty.
    /// </summary>
    public static void Adopt(IEnumerable<string> files, string path)
    {
        // Through temporary names, because an interrupted start leaves names of both kinds.
        var found = files.OrderByDescending(file => new FileInfo(file).Length).ToList()
            .ConvertAll(file => (From: file, By: $"{path}.{Guid.NewGuid():N}"));
        foreach (var (from, by) in found) File.Move(from, by);
        for (var i = 0; i < found.Count; i++) File.Move(found[i].By, $"{path}.{i}");
    }

    /// <summary>Deletes adopted files that have not been overwritten.</summary>
    public void DeleteUnusedFiles() => Enqueue(() =>
    {
        for (var segment = _newest + 1; File.Exists(NameOf(segment)); segment++) File.Delete(NameOf(segment));
    });

    /// <summary>Writes on a dedicated thread: all threads of the pool may be waiting for this write to make room.</summary>
    public override void WriteAsync(
        IntPtr sourceAddress, int segmentId, ulong destinationAddress, uint numBytesToWrite, DeviceIOCompletionCallback callback,
        object context)
    {
        void Work()
        {
            Write(segmentId, destinationAddress, Bytes(sourceAddress, numBytesToWrite));
            callback(0, numBytesToWrite, context);
        }

        if (!Enqueue(Work)) callback(0, numBytesToWrite, context);
    }

    /// <summary>
    /// Returns when all pending writes are done. Until then their source memory and the folder must stay. Later writes are ignored.
    /// </summary>
    public void Drain()
    {
        _writes.CompleteAdding();
        _writer?.Join();
    }

    /// <summary>Deletes all files, after <see cref="Dispose"/>.</summary>
    public void DeleteFiles()
    {
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(_path)!, $"{Path.GetFileName(_path)}.*")) File.Delete(file);
    }

    /// <summary>Reads on the calling thread, which would wait for the result anyway.</summary>
    public override void ReadAsync(
        int segmentId, ulong sourceAddress, IntPtr destinationAddress, uint readLength, DeviceIOCompletionCallback callback, object context)
    {
        var done = Read(segmentId, sourceAddress, Bytes(destinationAddress, readLength));
        callback(done ? 0 : Failed, readLength, context);
    }

    public override void RemoveSegmentAsync(int segment, AsyncCallback callback, IAsyncResult result)
    {
        lock (_removing)
        {
            if (_files.TryRemove(segment, out var file)) file.Dispose();
            if (_direct.TryRemove(segment, out var direct)) direct.Dispose();
            File.Delete(NameOf(segment));
            foreach (var key in _unwritten.Keys.Where(k => k.Segment == segment)) _unwritten.TryRemove(key, out _);
        }

        callback?.Invoke(result);
    }

    public override void Dispose()
    {
        Drain();
        foreach (var file in _files.Values) file.Dispose();
        foreach (var direct in _direct.Values) direct.Dispose();
        _files.Clear();
        _direct.Clear();
    }

    private static unsafe Span<byte> Bytes(IntPtr address, uint length) => new((void*)address, checked((int)length));

    /// <summary>Has the writer thread do something after what was enqueued before; false if it has ended.</summary>
    private bool Enqueue(Action work)
    {
        if (_writes.IsAddingCompleted) return false;
        StartWriter();
        _writes.Add(work);
        return true;
    }

    private void StartWriter()
    {
        if (_writer is not null) return;
        lock (_gate)
        {
            if (_writer is not null) return;
            _writer = new Thread(RunWriter) { IsBackground = true, Name = "values" };
            _writer.Start();
        }
    }

    private void RunWriter()
    {
        foreach (var write in _writes.GetConsumingEnumerable()) write();
    }

    private void Write(int segment, ulong address, ReadOnlySpan<byte> bytes)
    {
        UpdateUnwritten(segment, address, bytes);
        if (TryWrite(segment, address, bytes)) RetryUnwritten();
        else _unwritten[(segment, address)] = bytes.ToArray();
    }

    private void RetryUnwritten()
    {
        foreach (var (key, bytes) in _unwritten)
        {
            lock (_removing)
            {
                if (_unwritten.ContainsKey(key) && !TryWrite(key.Segment, key.Address, bytes)) return;
            }
        }
    }

    private bool TryWrite(int segment, ulong address, ReadOnlySpan<byte> bytes)
    {
        try
        {
            _newest = Math.Max(_newest, segment);
            var began = TimeProvider.System.GetTimestamp();
            var direct = _direct.GetOrAdd(segment, s => new DirectFile(NameOf(s)));
            for (var at = 0; at < bytes.Length; at += Slice)
                direct.Write(bytes.Slice(at, Math.Min(Slice, bytes.Length - at)), (long)address + at);
            written?.Invoke(TimeProvider.System.GetElapsedTime(began));
            _unwritten.TryRemove((segment, address), out _);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>A write can end with a sector that is partly filled. The next write replaces that sector, also in memory.</summary>
    private void UpdateUnwritten(int segment, ulong address, ReadOnlySpan<byte> bytes)
    {
        foreach (var ((inSegment, start), older) in _unwritten)
        {
            if (inSegment == segment) Overlay(bytes, address, older, start);
        }
    }

    private bool Read(int segment, ulong address, Span<byte> target)
    {
        // Before the file is read, because these bytes may be written and leave memory at any moment.
        var unwritten = _unwritten.Where(u => u.Key.Segment == segment).Select(u => (u.Key.Address, u.Value)).ToList();
        var isComplete = true;
        try
        {
            target.Clear();
            RandomAccess.Read(FileOf(segment), target, (long)address);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            isComplete = Covers(unwritten, address, address + (ulong)target.Length);
        }

        foreach (var (start, bytes) in unwritten) Overlay(bytes, start, target, address);
        return isComplete;
    }

    /// <summary>Whether all bytes of a range are among the pieces.</summary>
    private static bool Covers(List<(ulong Start, byte[] Bytes)> pieces, ulong from, ulong to)
    {
        foreach (var (start, bytes) in pieces.OrderBy(p => p.Start))
        {
            if (start <= from) from = Math.Max(from, start + (ulong)bytes.Length);
        }

        return from >= to;
    }

    /// <summary>Copies the part of the bytes that overlaps the target.</summary>
    private static void Overlay(ReadOnlySpan<byte> bytes, ulong start, Span<byte> target, ulong address)
    {
        var from = Math.Max(start, address);
        var to = Math.Min(start + (ulong)bytes.Length, address + (ulong)target.Length);
        if (from < to) bytes.Slice((int)(from - start), (int)(to - from)).CopyTo(target[(int)(from - address)..]);
    }

    private SafeFileHandle FileOf(int segment) => _files.GetOrAdd(
        segment, s => File.OpenHandle(NameOf(s), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete));

    private string NameOf(int segment) => $"{_path}.{segment}";
}
