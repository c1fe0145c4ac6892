using System.Collections.Concurrent;
using Google.Protobuf;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>Keeps all values in memory.</summary>
internal sealed class MemoryValueTier : IValueTier
{
    private volatile ConcurrentDictionary<long, ByteString> _values = NewTable();

    /// <summary>The previous values, as long as the published view needs them.</summary>
    private volatile ConcurrentDictionary<long, ByteString>? _cleared;
    private long _bytes;

    public long AllocatedBytes => Interlocked.Read(ref _bytes);

    public void Write(long id, ByteString value) => Write(id, value.Span);

    public void Write(long id, ReadOnlySpan<byte> value)
    {
        _values[id] = ByteString.CopyFrom(value);
        Interlocked.Add(ref _bytes, value.Length);
    }

    public ByteString? Read(long id) => _values.GetValueOrDefault(id) ?? _cleared?.GetValueOrDefault(id);

    public void Remove(long id, int length)
    {
        if (_values.TryRemove(id, out var value)) Interlocked.Add(ref _bytes, -value.Length);
    }

    public void Clear()
    {
        if (_values.IsEmpty) return;
        _cleared = _values;
        _values = NewTable();
        Interlocked.Exchange(ref _bytes, 0);
    }

    public void ForgetCleared() => _cleared = null;

    public void Dispose()
    {
        Clear();
        ForgetCleared();
    }

    private static ConcurrentDictionary<long, ByteString> NewTable() => new(concurrencyLevel: 2, capacity: 1024);
}
