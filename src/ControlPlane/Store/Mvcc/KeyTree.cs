namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>
/// An ordered map from keys to histories: a copy-on-write B+ tree. <see cref="Freeze"/> gives readers a tree whose keys never change;
/// afterwards a node is copied before keys are added to it or removed from it. The histories in the tree grow in place (<see
/// cref="KeyHistory"/>). One writer; frozen roots can be read by any thread.
/// </summary>
internal sealed class KeyTree
{
    private KeyTreeNode _root;
    private object _owner = new();

    /// <summary>
    /// The leaf that was changed last, while it may be changed in place; the index of the change; and the bound of the next leaf, if there
    /// is one. The key that follows needs no search, which is the usual case when keys arrive in order, as from a snapshot.
    /// </summary>
    private KeyTreeNode? _recent;
    private int _recentIndex;
    private byte[]? _recentEnd;

    public KeyTree() => _root = KeyTreeNode.Leaf(_owner);

    /// <summary>Number of keys, including deleted ones that are not yet compacted.</summary>
    public int Count { get; private set; }

    /// <summary>The current tree, for the writer's own reads. It changes with the next write.</summary>
    public KeyTreeNode Root => _root;

    /// <summary>The current tree, which will not change any more.</summary>
    public KeyTreeNode Freeze()
    {
        (_owner, _recent) = (new object(), null);
        return _root;
    }

    public void Clear()
    {
        (_owner, _recent) = (new object(), null);
        _root = KeyTreeNode.Leaf(_owner);
        Count = 0;
    }

    /// <summary>The history of a key in the current tree; null if there is none.</summary>
    public KeyHistory? Find(ReadOnlySpan<byte> key) => FollowsRecent(key) ? null : _root.Find(key);

    /// <summary>Adds a key, or replaces the history of an existing one.</summary>
    public void Set(KeyHistory history)
    {
        if (_recent is { IsFull: false } leaf && FollowsRecent(history.Key))
        {
            leaf.Insert(++_recentIndex, history);
            Count++;
            return;
        }

        _recentEnd = null;
        _root = Set(_root, history, out var right);
        if (right is not null) _root = KeyTreeNode.Inner(_owner, _root, right);
    }

    public void Remove(byte[] key)
    {
        if (_root.Find(key) is null) return;
        (_root, _recent) = (Remove(_root, key), null);
        Count--;
        while (!_root.IsLeaf && _root.Count == 1) _root = _root.Child(0);
    }

    /// <summary>Whether a key lies between the one that was set last and the next one in the tree.</summary>
    private bool FollowsRecent(ReadOnlySpan<byte> key)
    {
        if (_recent is not { } leaf || key.SequenceCompareTo(leaf.Key(_recentIndex)) <= 0) return false;
        var next = _recentIndex + 1 < leaf.Count ? leaf.Key(_recentIndex + 1) : _recentEnd;
        return next is null || key.SequenceCompareTo(next) < 0;
    }

    /// <returns>The new right neighbor, if the leaf had to be split.</returns>
    private KeyTreeNode? SetInLeaf(KeyTreeNode leaf, KeyHistory history)
    {
        var index = leaf.Search(history.Key);
        var right = index < 0 && leaf.IsFull ? leaf.Split(_owner, ~index) : null;
        (_recent, _recentIndex) = (right is null ? leaf : null, index < 0 ? ~index : index);
        if (index >= 0)
        {
            leaf.Replace(index, history);
            return null;
        }

        Count++;
        if (~index <= leaf.Count) leaf.Insert(~index, history);
        else right!.Insert(~index - leaf.Count, history);
        return right;
    }

    private KeyTreeNode Set(KeyTreeNode node, KeyHistory history, out KeyTreeNode? right)
    {
        node = node.OwnedBy(_owner);
        right = node.IsLeaf ? SetInLeaf(node, history) : null;
        if (node.IsLeaf) return node;

        var at = node.ChildIndex(history.Key);
        if (at == 0) node.LowerBound(history.Key);
        if (at + 1 < node.Count) _recentEnd = node.Key(at + 1);
        node.Replace(at, Set(node.Child(at), history, out var newChild));
        if (newChild is null) return node;
        right = node.IsFull ? node.Split(_owner, at + 1) : null;
        var parent = right is not null && right.FirstKey.AsSpan().SequenceCompareTo(newChild.FirstKey) <= 0 ? right : node;
        parent.Insert(parent.ChildIndex(newChild.FirstKey) + 1, newChild);
        return node;
    }

    private KeyTreeNode Remove(KeyTreeNode node, byte[] key)
    {
        node = node.OwnedBy(_owner);
        if (node.IsLeaf)
        {
            node.RemoveAt(node.Search(key));
            return node;
        }

        var at = node.ChildIndex(key);
        var child = Remove(node.Child(at), key);
        if (child.Count == 0 && node.Count > 1) node.RemoveAt(at);
        else node.Replace(at, child);
        return node;
    }
}
