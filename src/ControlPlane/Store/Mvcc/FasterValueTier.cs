using Google.Protobuf;
using MiniKube.ControlPlane.Store.Threads;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>
/// Keeps values in FasterKV: the newest in memory, older ones in files of a scratch folder. The contents of the files are worthless after a
/// restart, because everything is restored from snapshot and log; but overwriting the files is several times as fast as creating new ones.
/// Files that are largely garbage are compacted in the background.
/// </summary>
internal sealed class FasterValueTier : IValueTier
{
    internal const int ManyValues = 10_000;

    private readonly string _folder;
    private readonly long _compactAt;
    private readonly Lock _gate = new();
    private readonly Action<TimeSpan>? _written;

    /// <summary>Held during reads, so that no engine is deleted while it is being read.</summary>
    private readonly ReaderWriterLockSlim _reading = new();
    private volatile ValueEngine _engine;

    /// <summary>The previous engine, as long as the published view needs its values.</summary>
    private volatile ValueEngine? _cleared;
    private Task _compacting = Task.CompletedTask;
    private long _live;

    /// <summary>Bytes removed since all values were last rewritten.</summary>
    private long _removed;
    private bool _isUsed;
    private int _generation;

    /// <param name="folder">Used by this tier only. Its contents are lost.</param>
    /// <param name="compactAt">Size in bytes from which on garbage is compacted.</param>
    /// <param name="written">Receives the duration of every write to the files.</param>
    public FasterValueTier(string folder, long compactAt = 256L << 20, Action<TimeSpan>? written = null)
    {
        _folder = folder;
        _compactAt = compactAt;
        _written = written;
        FileModes.CreatePrivateFolder(folder);
        var first = NextPath();
        ValueDevice.Adopt(Directory.EnumerateFiles(folder), first);
        _engine = new ValueEngine(first, _written);
    }

    public long AllocatedBytes => _engine.Size;

    public void Write(long id, ByteString value) => Write(id, value.Span);

    public void Write(long id, ReadOnlySpan<byte> value)
    {
        _isUsed = true;
        _engine.Write(id, value);
        _live += value.Length + ValueEngine.RecordOverhead;
    }

    /// <summary>An id has the same value in both engines, because both contain the same history.</summary>
    public ByteString? Read(long id)
    {
        _reading.EnterReadLock();
        try
        {
            var (engine, cleared) = (_engine, _cleared);
            return engine.Read(id) ?? cleared?.Read(id);
        }
        finally
        {
            _reading.ExitReadLock();
        }
    }

    public void Remove(long id, int length)
    {
        var engine = _engine;
        engine.Delete(id);
        _live -= length + ValueEngine.RecordOverhead;
        Interlocked.Add(ref _removed, length + ValueEngine.RecordOverhead);
        if (engine.Size < _compactAt || engine.Size < 2 * _live) return;
        lock (_gate)
        {
            if (_compacting.IsCompleted) _compacting = OwnThreads.RunAsync(() => engine.Compact(whole: false));
        }
    }

    /// <summary>A compaction of a large cluster drops hundreds of thousands of values. All writes would wait for their removal.</summary>
    public void RemoveAll(IReadOnlyList<(long Id, int Length)> values)
    {
        var engine = _engine;
        if (values.Count < ManyValues || engine.Size < _compactAt || values.Any(value => value.Length > ValueEngine.LargestInPage))
        {
            foreach (var (id, length) in values) Remove(id, length);
            return;
        }

        long[] ids = [.. values.Select(value => value.Id)];
        var bytes = values.Sum(value => (long)value.Length + ValueEngine.RecordOverhead);
        _live -= bytes;
        lock (_gate)
        {
            _compacting = _compacting.ContinueWith(_ =>
            {
                engine.DeleteAll(ids);
                Interlocked.Add(ref _removed, bytes);
                if (engine == _engine && engine.Size >= 2 * Volatile.Read(ref _live)) engine.Compact(whole: false);
            }, CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>Compacts even a little garbage, after a compaction that is already running.</summary>
    public Task FreeSpaceAsync()
    {
        lock (_gate)
        {
            var (engine, before) = (_engine, _compacting);
            return _compacting = Task.Run(async () =>
            {
                await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

                // The size overstates the garbage, because it includes the unused ends of pages, which no compaction frees.
                if (Math.Min(Volatile.Read(ref _removed), engine.Size - Volatile.Read(ref _live)) <= ValueEngine.SegmentBytes) return;
                Interlocked.Exchange(ref _removed, 0);
                await OwnThreads.RunAsync(() => engine.Compact(whole: true));
            });
        }
    }

    /// <summary>Deletes files found at the start that were not needed to restore the values.</summary>
    public void DeleteUnusedFiles() => _engine.DeleteUnusedFiles();

    public void Clear()
    {
        if (!_isUsed) return;
        _isUsed = false;
        _live = 0;
        ForgetCleared();
        lock (_gate)
        {
            _cleared = _engine;
            _engine = new ValueEngine(NextPath(), _written);
        }
    }

    /// <summary>Deletes the files of the previous engine, after the reads and the compaction that may still be using them.</summary>
    public void ForgetCleared()
    {
        if (_cleared is not { } cleared) return;
        _reading.EnterWriteLock();
        _cleared = null;
        _reading.ExitWriteLock();
        lock (_gate)
        {
            if (_compacting.IsCompleted) cleared.Delete();
            else _compacting = _compacting.ContinueWith(_ => cleared.Delete(), TaskScheduler.Default);
        }
    }

    /// <summary>If a compaction is running, the files stay until the process ends.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (!_compacting.IsCompleted) return;
            _cleared?.Dispose();
            _engine.Dispose();
            _reading.Dispose();
        }
    }

    private string NextPath() => Path.Combine(_folder, $"{_generation++}");
}
