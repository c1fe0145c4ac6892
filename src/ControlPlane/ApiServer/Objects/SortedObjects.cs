using System.Collections.Immutable;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>An immutable map from key to object in the store's key order, as a B-tree. A change copies the path to one leaf, so readers
/// keep their version and need no lock. Empty nodes are removed, but small ones are not merged.</summary>
public sealed class SortedObjects
{
    /// <summary>The maximum number of objects or children in a node.</summary>
    private const int Width = 64;

    // A leaf has only objects, and any other node has only children.
    private readonly StoredObject[] _objects = [];
    private readonly SortedObjects[] _children = [];
    private readonly string _firstKey;

    /// <summary>Only a root can have one.</summary>
    private readonly FieldIndex? _index;

    private SortedObjects(SortedObjects root, FieldIndex index) =>
        (_objects, _children, Count, _firstKey, _index) = (root._objects, root._children, root.Count, root._firstKey, index);

    private SortedObjects(StoredObject[] objects) =>
        (_objects, Count, _firstKey) = (objects, objects.Length, objects is [var first, ..] ? first.Key : "");

    private SortedObjects(SortedObjects[] children, int? count = null) =>
        (_children, Count, _firstKey) = (children, count ?? children.Sum(child => child.Count), children[0]._firstKey);

    public static SortedObjects Empty { get; } = new(objects: []);

    public int Count { get; }

    private bool IsLeaf => _children.Length == 0;

    private bool IsOverfull => _objects.Length + _children.Length > Width;

    /// <param name="sorted">Objects in key order, without repeats.</param>
    public static SortedObjects From(IReadOnlyList<StoredObject> sorted)
    {
        SortedObjects[] level = [.. sorted.Chunk(Width).Select(objects => new SortedObjects(objects))];
        while (level.Length > 1)
            level = [.. level.Chunk(Width).Select(children => new SortedObjects(children))];
        return level.FirstOrDefault(Empty);
    }

    /// <summary>Compares keys as the store does, by their UTF-8 bytes. Ordinal order differs: it puts surrogates before U+E000.</summary>
    public static int CompareKeys(ReadOnlySpan<char> left, ReadOnlySpan<char> right)
    {
        int at = left.CommonPrefixLength(right);
        return at == left.Length || at == right.Length ? left.Length - right.Length : Rank(left[at]) - Rank(right[at]);

        static int Rank(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;
    }

    public StoredObject? Find(string key)
    {
        if (!IsLeaf)
            return _children[ChildFor(key)].Find(key);
        return Search(key) is >= 0 and var at ? _objects[at] : null;
    }

    /// <summary>A map with the object added, or replacing the one with the same key.</summary>
    public SortedObjects With(StoredObject value)
    {
        SortedObjects root = Insert(value);
        root = root.IsOverfull ? new(root.Split()) : root;
        return _index is null ? root : new(root, _index.Replace(Find(value.Key), value));
    }

    /// <summary>A map without the key; the same map if it has no such key.</summary>
    public SortedObjects Without(string key) =>
        _index is not null && Find(key) is { } old ? new(Remove(key), _index.Replace(old, null)) : Remove(key);

    /// <summary>The same map with an index, which all maps that are derived from it keep up to date.</summary>
    /// <param name="field">A position in <see cref="StoredObject.Fields"/>.</param>
    internal SortedObjects IndexedBy(int field) => new(this, new FieldIndex(field,
        Range().Where(o => o.Fields[field].Length > 0).GroupBy(o => o.Fields[field], StringComparer.Ordinal)
            .ToImmutableDictionary(same => same.Key, same => From([.. same]), StringComparer.Ordinal)));

    /// <summary>The objects whose field has this value if an index has them, and otherwise all.</summary>
    internal SortedObjects Narrow(int field, string value) =>
        _index?.Field == field && value.Length > 0 ? _index.Find(value) : this;

    private SortedObjects Remove(string key)
    {
        if (IsLeaf)
            return Search(key) is >= 0 and var found ? new(Splice(_objects, found, 1, [])) : this;
        int at = ChildFor(key);
        SortedObjects child = _children[at].Remove(key);
        if (child == _children[at])
            return this;
        return Count == 1 ? Empty : new(Splice(_children, at, 1, child.Count == 0 ? [] : [child]), Count - 1);
    }

    /// <summary>Objects with <c>from &lt;= key &lt; to</c>, in order; null for no bound.</summary>
    public IEnumerable<StoredObject> Range(string? from = null, string? to = null)
    {
        foreach (SortedObjects leaf in LeavesFrom(from))
        {
            StoredObject[] objects = leaf._objects;
            bool endsHere = to is not null && objects is [.., var last] && CompareKeys(last.Key, to) >= 0;
            int end = endsHere ? leaf.CountBelow(to!) : objects.Length;
            for (int i = from is null ? 0 : leaf.CountBelow(from); i < end; i++)
                yield return objects[i];
            if (endsHere)
                yield break;
            from = null;
        }
    }

    /// <summary>The number of objects whose keys are below this one.</summary>
    public int CountBelow(string key)
    {
        int at = IsLeaf ? Search(key) : ChildFor(key);
        return IsLeaf ? (at < 0 ? ~at : at) : _children.Take(at).Sum(child => child.Count) + _children[at].CountBelow(key);
    }

    /// <summary>Everything in one namespace; an empty namespace selects everything.</summary>
    public IEnumerable<StoredObject> InNamespace(string ns) => Count == 0 ? []
        : ns.Length == 0 ? Range() : Range(ns + "/", ns + "0"); // '0' follows '/'

    private static T[] Splice<T>(T[] items, int at, int removed, ReadOnlySpan<T> added) =>
        [.. items.AsSpan(0, at), .. added, .. items.AsSpan(at + removed)];

    private IEnumerable<SortedObjects> LeavesFrom(string? key) =>
        IsLeaf ? [this] : _children.Skip(key is null ? 0 : ChildFor(key)).SelectMany(child => child.LeavesFrom(key));

    /// <summary>Adds or replaces an object. The caller must split the returned node if it is too large.</summary>
    private SortedObjects Insert(StoredObject value)
    {
        int at = IsLeaf ? Search(value.Key) : ChildFor(value.Key);
        if (IsLeaf)
            return new(at >= 0 ? Splice(_objects, at, 1, [value]) : Splice(_objects, ~at, 0, [value]));
        SortedObjects child = _children[at].Insert(value);
        return new(Splice(_children, at, 1, child.IsOverfull ? child.Split() : [child]), Count - _children[at].Count + child.Count);
    }

    private SortedObjects[] Split() => IsLeaf
        ? [new(_objects[..(Width / 2)]), new(_objects[(Width / 2)..])]
        : [new(_children[..(Width / 2)]), new(_children[(Width / 2)..])];

    /// <summary>The last child whose first key is not above the key, or the first child if all are.</summary>
    private int ChildFor(string key)
    {
        int at = Search(key);
        return at >= 0 ? at : Math.Max(~at - 1, 0);
    }

    /// <summary>The index of the object or child that starts with the key, or the complement of the index where it belongs.</summary>
    private int Search(string key)
    {
        var (low, high) = (0, _objects.Length + _children.Length - 1);
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = CompareKeys(IsLeaf ? _objects[middle].Key : _children[middle]._firstKey, key);
            if (order == 0)
                return middle;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }

    /// <summary>The objects for each value of a field, except the empty one.</summary>
    private sealed record FieldIndex(int Field, ImmutableDictionary<string, SortedObjects> ByValue)
    {
        public SortedObjects Find(string value) => ByValue.TryGetValue(value, out SortedObjects? found) ? found : Empty;

        public FieldIndex Replace(StoredObject? old, StoredObject? now)
        {
            var (before, after, byValue) = (old?.Fields[Field] ?? "", now?.Fields[Field] ?? "", ByValue);
            if (before.Length > 0 && before != after)
                byValue = Find(before).Without(old!.Key) is { Count: > 0 } left ? byValue.SetItem(before, left) : byValue.Remove(before);
            return new(Field, after.Length > 0 ? byValue.SetItem(after, Find(after).With(now!)) : byValue);
        }
    }
}
