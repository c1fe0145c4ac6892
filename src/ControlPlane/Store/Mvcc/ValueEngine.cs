using System.Collections.Concurrent;
using FASTER.core;
using Google.Protobuf;
using Session = FASTER.core.ClientSession<long, FASTER.core.SpanByte, FASTER.core.SpanByte, Google.Protobuf.ByteString?, FASTER.core.Empty,
    FASTER.core.IFunctions<long, FASTER.core.SpanByte, FASTER.core.SpanByte, Google.Protobuf.ByteString?, FASTER.core.Empty>>;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>
/// One FasterKV instance with its files. One writer, and any number of readers, each with a session from a pool. Values that do not fit
/// into a page of its log stay in memory; they only occur with a larger <c>--max-request-bytes</c>.
/// </summary>
internal sealed class ValueEngine : IDisposable
{
    /// <summary>Approximate size of a record without its value.</summary>
    public const int RecordOverhead = 24;

    /// <summary>Size of a file, and so the unit in which disk space is freed.</summary>
    public const int SegmentBytes = 1 << SegmentBits;

    /// <summary>The largest value that fits into FasterKV, because no record crosses the end of a page.</summary>
    public const int LargestInPage = (1 << PageBits) - 4096;

    private const int Buckets = 1 << 16;
    private const int PageBits = 21;
    private const int MemoryBits = 23;
    private const int SegmentBits = 24;

    private readonly ValueDevice _device;
    private readonly FasterKV<long, SpanByte> _store;
    private readonly IFunctions<long, SpanByte, SpanByte, ByteString?, Empty> _functions = new ValueFunctions();
    private readonly Session _writer;
    private readonly ConcurrentBag<Session> _readers = [];

    private readonly ConcurrentDictionary<long, ByteString> _large = new();
    private long _largeBytes;

    /// <param name="path">Prefix of the file names.</param>
    /// <param name="written">Receives the duration of every write to the files.</param>
    public ValueEngine(string path, Action<TimeSpan>? written = null)
    {
        _device = new ValueDevice(path, written);
        _store = new FasterKV<long, SpanByte>(
            Buckets,
            new LogSettings
            {
                LogDevice = _device,
                PageSizeBits = PageBits,
                MemorySizeBits = MemoryBits,
                SegmentSizeBits = SegmentBits,

                // Values never change, so a page can be written as soon as it is full.
                MutableFraction = 0.25,
            },
            comparer: new IdComparer());
        _writer = _store.NewSession(_functions);
    }

    public long Size => _store.Log.TailAddress - _store.Log.BeginAddress + Volatile.Read(ref _largeBytes);

    public void Write(long id, ReadOnlySpan<byte> value)
    {
        if (value.Length > LargestInPage)
        {
            _large[id] = ByteString.CopyFrom(value);
            Volatile.Write(ref _largeBytes, _largeBytes + value.Length);
            return;
        }

        unsafe
        {
            fixed (byte* bytes = value)
            {
                var record = SpanByte.FromPointer(bytes, value.Length);
                _writer.Upsert(ref id, ref record);
            }
        }
    }

    public ByteString? Read(long id)
    {
        if (Volatile.Read(ref _largeBytes) != 0 && _large.TryGetValue(id, out var large)) return large;
        while (true)
        {
            // A read can miss a value that a compaction moves at the same time.
            var begin = _store.Log.BeginAddress;
            var value = ReadFromLog(id);
            if (value is not null || begin == _store.Log.BeginAddress) return value;
        }
    }

    private ByteString? ReadFromLog(long id)
    {
        if (!_readers.TryTake(out var session)) session = _store.NewSession(_functions);
        try
        {
            ByteString? value = null;
            var status = session.Read(ref id, ref value);
            if (!status.IsPending) return status.Found ? value : null;
            session.CompletePendingWithOutputs(out var outputs, wait: true);
            using (outputs) return outputs.Next() && outputs.Current.Status.Found ? outputs.Current.Output : null;
        }
        finally
        {
            _readers.Add(session);
        }
    }

    /// <inheritdoc cref="ValueDevice.DeleteUnusedFiles"/>
    public void DeleteUnusedFiles() => _device.DeleteUnusedFiles();

    public void Delete(long id)
    {
        if (_largeBytes != 0 && _large.TryRemove(id, out var large)) Volatile.Write(ref _largeBytes, _largeBytes - large.Length);
        else _writer.Delete(ref id);
    }

    /// <summary>Deletes values of at most <see cref="LargestInPage"/> bytes. Any thread.</summary>
    public void DeleteAll(long[] ids)
    {
        using var session = _store.NewSession(_functions);
        for (var i = 0; i < ids.Length; i++) session.Delete(ref ids[i]);
    }

    /// <summary>
    /// Moves the live records of the older part of the log to its end and deletes the files before it. With <paramref name="whole"/> this
    /// includes the part that is still in memory.
    /// </summary>
    public void Compact(bool whole)
    {
        using var session = _store.NewSession(_functions);
        if (whole) _store.Log.ShiftReadOnlyAddress(_store.Log.TailAddress, wait: true);

        // One file at a time: FasterKV copies up to 256 values of any size at once, and keeps their buffers forever. Each file is
        // deleted before the next one is copied, because the disk may have no room for a second copy of all values.
        for (long at = _store.Log.BeginAddress, end = _store.Log.SafeReadOnlyAddress; at < end;)
        {
            at = Math.Min(((at / SegmentBytes) + 1) * SegmentBytes, end);
            session.Compact(at, CompactionType.Lookup);
            _store.Log.Truncate();

            // FasterKV deletes files on the thread pool, which may be busy.
            var firstKept = _store.Log.BeginAddress / SegmentBytes;
            SpinWait.SpinUntil(() => _device.StartSegment >= firstKept, TimeSpan.FromSeconds(5));
        }
    }

    /// <summary>Ends the engine and deletes its files.</summary>
    public void Delete()
    {
        Dispose();
        _device.DeleteFiles();
    }

    public void Dispose()
    {
        _writer.Dispose();
        while (_readers.TryTake(out var session)) session.Dispose();
        _device.Drain();
        _store.Dispose();
        _device.Dispose();
    }

    /// <summary>
    /// FasterKV takes the bucket from the low bits of a hash, and a tag from the high bits. The values of one revision get adjacent
    /// buckets, so that writing them misses the processor's caches once instead of once each.
    /// </summary>
    private sealed class IdComparer : IFasterEqualityComparer<long>
    {
        public long GetHashCode64(ref long id) =>
            (Utility.GetHashCode(id) & (-1L << 32)) | (uint)(Utility.GetHashCode(id / KeyVersion.MaxPutsPerRevision) + id);

        public bool Equals(ref long first, ref long second) => first == second;
    }

    private sealed class ValueFunctions : SpanByteFunctions<long, ByteString?, Empty>
    {
        public override bool SingleReader(ref long key, ref SpanByte input, ref SpanByte value, ref ByteString? output, ref ReadInfo info)
        {
            output = ByteString.CopyFrom(value.AsReadOnlySpan());
            return true;
        }

        public override bool ConcurrentReader(
            ref long key, ref SpanByte input, ref SpanByte value, ref ByteString? output, ref ReadInfo info)
        {
            output = ByteString.CopyFrom(value.AsReadOnlySpan());
            return true;
        }
    }
}
