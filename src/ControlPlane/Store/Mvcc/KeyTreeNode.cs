namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>
/// A node of <see cref="KeyTree"/>: a leaf with histories, or an inner node with children. The key of a child is a lower bound of the keys
/// in that child. The first child also takes all keys below the second one, and its bound is lowered when needed.
/// </summary>
internal sealed class KeyTreeNode
{
    private const int Capacity = 64;

    private readonly object _owner;
    private readonly object[] _items = new object[Capacity];

    /// <summary>The bounds of the children. A leaf has none, because histories know their keys.</summary>
    private readonly byte[][]? _bounds;

    private KeyTreeNode(object owner, bool isLeaf)
    {
        _owner = owner;
        _bounds = isLeaf ? null : new byte[Capacity][];
    }

    public bool IsLeaf => _bounds is null;

    public int Count { get; private set; }

    public bool IsFull => Count == Capacity;

    public byte[] FirstKey => Key(0);

    public static KeyTreeNode Leaf(object owner) => new(owner, isLeaf: true);

    public static KeyTreeNode Inner(object owner, KeyTreeNode left, KeyTreeNode right)
    {
        var node = new KeyTreeNode(owner, isLeaf: false);
        node.InsertAt(0, left.FirstKey, left);
        node.InsertAt(1, right.FirstKey, right);
        return node;
    }

    /// <summary>The key of a history, or the bound of a child.</summary>
    public byte[] Key(int index) => _bounds is null ? History(index).Key : _bounds[index];

    public KeyHistory History(int index) => (KeyHistory)_items[index];

    public KeyTreeNode Child(int index) => (KeyTreeNode)_items[index];

    /// <summary>The history of a key; null if the tree below does not have one.</summary>
    public KeyHistory? Find(ReadOnlySpan<byte> key)
    {
        var node = this;
        while (!node.IsLeaf) node = node.Child(node.ChildIndex(key));
        var index = node.Search(key);
        return index < 0 ? null : node.History(index);
    }

    /// <summary>The index of the key, or the complement of the index at which it would be inserted.</summary>
    public int Search(ReadOnlySpan<byte> key)
    {
        int low = 0, high = Count - 1;
        while (low <= high)
        {
            var middle = (low + high) >> 1;
            var order = Key(middle).AsSpan().SequenceCompareTo(key);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }

        return ~low;
    }

    /// <summary>The index of the child that contains the key, if any does.</summary>
    public int ChildIndex(ReadOnlySpan<byte> key)
    {
        var index = Search(key);
        return index >= 0 ? index : Math.Max(0, ~index - 1);
    }

    public KeyTreeNode OwnedBy(object owner)
    {
        if (ReferenceEquals(_owner, owner)) return this;
        var copy = new KeyTreeNode(owner, IsLeaf) { Count = Count };
        CopyTo(0, copy, 0, Count);
        return copy;
    }

    /// <summary>Keeps the first bound at or below a key that is about to be inserted.</summary>
    public void LowerBound(byte[] key)
    {
        if (key.AsSpan().SequenceCompareTo(FirstKey) < 0) _bounds![0] = key;
    }

    public void Replace(int index, object item) => _items[index] = item;

    public void Insert(int index, KeyHistory history) => InsertAt(index, history.Key, history);

    public void Insert(int index, KeyTreeNode child) => InsertAt(index, child.FirstKey, child);

    public void RemoveAt(int index)
    {
        CopyTo(index + 1, this, index, Count - index - 1);
        Truncate(Count - 1);
    }

    /// <summary>
    /// Moves the items after an insertion into a new node: at most half of all, at least an eighth. Always moving half would leave every
    /// node half empty if keys arrive in order.
    /// </summary>
    /// <param name="insertAt">The index at which an item will be inserted.</param>
    public KeyTreeNode Split(object owner, int insertAt)
    {
        var kept = Math.Clamp(insertAt, Count / 2, Count - (Count / 8));
        var right = new KeyTreeNode(owner, IsLeaf) { Count = Count - kept };
        CopyTo(kept, right, 0, right.Count);
        Truncate(kept);
        return right;
    }

    private void InsertAt(int index, byte[] key, object item)
    {
        if (index < Count) CopyTo(index, this, index + 1, Count - index);
        if (_bounds is not null) _bounds[index] = key;
        _items[index] = item;
        Count++;
    }

    private void CopyTo(int from, KeyTreeNode target, int to, int count)
    {
        Array.Copy(_items, from, target._items, to, count);
        if (_bounds is not null) Array.Copy(_bounds, from, target._bounds!, to, count);
    }

    private void Truncate(int count)
    {
        Array.Clear(_items, count, Count - count);
        if (_bounds is not null) Array.Clear(_bounds, count, Count - count);
        Count = count;
    }
}
