using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace MiniKube.Machinery.Api;

/// <summary>Interns immutable values, so that equal values share one instance. It holds them weakly. Safe for concurrent use.</summary>
public static class SharedValues
{
    private const int BucketSize = 32;

    /// <summary>The table never shrinks, and its weak handles slow down garbage collection.</summary>
    private const int MaxSlots = 1 << 21;
    private static readonly Lock Gate = new();

    // A hash table without removal: the slot of a value that was garbage collected is reused. A value whose bucket is full is not shared,
    // and the table grows if that happens often.
    private static int[] _hashes = new int[4096];
    private static WeakGCHandle<object>[] _values = new WeakGCHandle<object>[4096];
    private static int _overflows;

    /// <summary>A string or a record that is equal to this one.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static T? Of<T>(T? value)
        where T : class, IEquatable<T> => value is null ? null : Find(value, HashCode.Combine(value), static (a, b) => a.Equals(b));

    /// <summary>An array with equal items in the same order, which must not be modified. Lists in the items are compared by reference,
    /// so share them first.</summary>
    public static T[] List<T>(T[] items)
    {
        var hash = default(HashCode);
        hash.Add(typeof(T));
        foreach (var item in items) hash.Add(item);
        return Find(items, hash.ToHashCode(), static (a, b) => a.AsSpan().SequenceEqual(b, EqualityComparer<T>.Default));
    }

    /// <summary>A dictionary with equal entries in the same order.</summary>
    public static IReadOnlyDictionary<string, T> Dictionary<T>(IReadOnlyDictionary<string, T> entries)
    {
        var hash = default(HashCode);
        hash.Add(typeof(Dictionary<string, T>));
        foreach (var (key, value) in entries) hash.Add(HashCode.Combine(key, value));
        return Find(entries, hash.ToHashCode(),
            static (a, b) => a.Keys.SequenceEqual(b.Keys, StringComparer.Ordinal) && a.Values.SequenceEqual(b.Values));
    }

    private static T Find<T>(T value, int hash, Func<T, T, bool> areEqual)
        where T : class
    {
        lock (Gate)
        {
            var first = BucketOf(hash);
            for (var i = first; i < first + BucketSize; i++)
            {
                if (_hashes[i] == hash && ValueAt(i) is T known && areEqual(known, value)) return known;
            }

            if (FreeSlot(hash) is { } free)
            {
                _hashes[free] = hash;
                if (_values[free].IsAllocated) _values[free].SetTarget(value);
                else _values[free] = new WeakGCHandle<object>(value);
            }
            else if (_values.Length < MaxSlots && ++_overflows > _values.Length / 256)
            {
                GrowIfFull();
            }

            return value;
        }
    }

    private static int BucketOf(int hash) => hash & (_values.Length - BucketSize);

    private static object? ValueAt(int slot) => _values[slot].IsAllocated && _values[slot].TryGetTarget(out var value) ? value : null;

    private static int? FreeSlot(int hash)
    {
        var first = BucketOf(hash);
        for (var i = first; i < first + BucketSize; i++)
        {
            if (ValueAt(i) is null) return i;
        }

        return null;
    }

    private static void GrowIfFull()
    {
        _overflows = 0;
        var (hashes, values) = (_hashes, _values);
        if (Enumerable.Range(0, values.Length).Count(i => ValueAt(i) is not null) < values.Length * 0.7) return;
        (_hashes, _values) = (new int[values.Length * 2], new WeakGCHandle<object>[values.Length * 2]);
        for (var i = 0; i < values.Length; i++)
        {
            if (!values[i].IsAllocated) continue;

            // Each bucket is split in two, so there is room.
            var slot = BucketOf(hashes[i]);
            while (_values[slot].IsAllocated) slot++;
            (_hashes[slot], _values[slot]) = (hashes[i], values[i]);
        }
    }
}
