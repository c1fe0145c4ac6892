namespace MiniKube.Machinery.Api.Apply;

/// <summary>A set of paths in a document, as a tree. The root stands for the document. A node is in the set if
/// <see cref="IsMember"/>; children are in it by themselves, not through their parent. Steps are written as on the wire:
/// <c>f:name</c>, <c>k:{"name":"a"}</c>, <c>v:"x"</c>. Operations return new sets and may share nodes; a set handed out
/// is never changed.</summary>
public sealed partial class FieldSet
{
    /// <summary>Shared by all leaves, which most nodes are. Never changed.</summary>
    private static readonly Dictionary<string, FieldSet> NoChildren = [];

    private Dictionary<string, FieldSet> _children = NoChildren;

    public FieldSet(bool isMember = false) => IsMember = isMember;

    public bool IsMember { get; private set; }

    public bool IsEmpty => !IsMember && _children.Count == 0;

    private Dictionary<string, FieldSet> OwnChildren => _children == NoChildren ? _children = [] : _children;

    /// <summary>Adds a path. Only while the set is being built.</summary>
    public FieldSet Add(params ReadOnlySpan<string> path)
    {
        var at = this;
        foreach (var step in path) at = at.Below(step);
        at.IsMember = true;
        return this;
    }

    public bool Has(params ReadOnlySpan<string> path)
    {
        var at = this;
        foreach (var step in path)
        {
            if (!at._children.TryGetValue(step, out var next)) return false;
            at = next;
        }

        return at.IsMember;
    }

    public FieldSet? Child(string step) => _children.GetValueOrDefault(step);

    public FieldSet Union(FieldSet other)
    {
        if (IsEmpty || other.IsEmpty) return IsEmpty ? other : this;
        var result = new FieldSet(IsMember || other.IsMember);
        foreach (var (step, child) in _children)
            result.OwnChildren[step] = other._children.TryGetValue(step, out var its) ? child.Union(its) : child;
        foreach (var (step, child) in other._children) result.OwnChildren.TryAdd(step, child);
        return result;
    }

    /// <summary>Merges pairwise, to avoid quadratic copying.</summary>
    public static FieldSet UnionOf(ReadOnlySpan<FieldSet> sets) =>
        sets.Length <= 1 ? (sets.IsEmpty ? new() : sets[0]) : UnionOf(sets[..(sets.Length / 2)]).Union(UnionOf(sets[(sets.Length / 2)..]));

    /// <summary>The paths of this set that are not in the other.</summary>
    public FieldSet Except(FieldSet other)
    {
        if (other.IsEmpty) return this;
        var result = new FieldSet(IsMember && !other.IsMember);
        foreach (var (step, child) in _children)
            result.Put(step, other._children.TryGetValue(step, out var its) ? child.Except(its) : child);
        return result;
    }

    /// <summary>The paths of this set that are neither in the other nor below a path that is.</summary>
    public FieldSet ExceptBelow(FieldSet other)
    {
        if (other.IsMember) return new FieldSet();
        var result = new FieldSet(IsMember);
        foreach (var (step, child) in _children)
            result.Put(step, other._children.TryGetValue(step, out var its) ? child.ExceptBelow(its) : child);
        return result;
    }

    public FieldSet Intersect(FieldSet other)
    {
        var result = new FieldSet(IsMember && other.IsMember);
        foreach (var (step, child) in _children)
        {
            if (other._children.TryGetValue(step, out var its)) result.Put(step, child.Intersect(its));
        }

        return result;
    }

    /// <summary>With every named field on the way to a path as a path itself.</summary>
    public FieldSet WithNamedParents()
    {
        var result = new FieldSet(IsMember);
        foreach (var (step, child) in _children)
        {
            var below = child.WithNamedParents();
            if (PathSteps.IsField(step)) below.IsMember = true;
            result.Put(step, below);
        }

        return result;
    }

    /// <summary>The list elements that are in this set, with the paths below them.</summary>
    public FieldSet Elements()
    {
        var result = new FieldSet();
        foreach (var (step, child) in _children) result.Put(step, child.IsMember && !PathSteps.IsField(step) ? child : child.Elements());
        return result;
    }

    public bool SetEquals(FieldSet other)
    {
        if (IsMember != other.IsMember || _children.Count != other._children.Count) return false;
        foreach (var (step, child) in _children)
        {
            if (!other._children.TryGetValue(step, out var its) || !child.SetEquals(its)) return false;
        }

        return true;
    }

    /// <summary>Every path, in order, written for people: <c>.spec.containers[name="a"].image</c>.</summary>
    public IEnumerable<string> Paths(string prefix = "")
    {
        if (IsMember) yield return prefix;
        foreach (var step in SortedSteps().OrderBy(step => !_children[step].IsMember))
        {
            foreach (var path in _children[step].Paths(prefix + PathSteps.Print(step))) yield return path;
        }
    }

    /// <summary>Replaces the paths below an atomic value with the path of that value, but only along the paths of another set.</summary>
    /// <param name="along">Null for all paths that the schema knows.</param>
    internal FieldSet CollapseAtomic(FieldSet? along, Shape shape)
    {
        if (along?._children.Count == 0) return this;
        FieldSet? result = null;
        foreach (var (step, child) in _children)
        {
            var its = along?.Child(step);
            if (child._children.Count == 0 || (along is not null && its is null)) continue;
            var below = PathSteps.IsField(step) ? shape.Member(step[2..]) : shape.Element;
            if (along is null && below.Node is not { IsContainer: true }) continue;
            var collapsed = below.IsMapping || below.MergesElements ? child.CollapseAtomic(its, below) : new FieldSet(isMember: true);
            if (collapsed != child) (result ??= new FieldSet(IsMember) { _children = new(_children) })._children[step] = collapsed;
        }

        return result ?? this;
    }

    /// <summary>The node at a step, made if need be. Only while the set is being built.</summary>
    internal FieldSet Below(string step)
    {
        if (!_children.TryGetValue(step, out var child)) OwnChildren[step] = child = new FieldSet();
        return child;
    }

    internal void Mark() => IsMember = true;

    /// <summary>Adds the paths below a step. Only while the set is being built.</summary>
    internal void Put(string step, FieldSet child)
    {
        if (!child.IsEmpty) OwnChildren[step] = child;
    }

    private string[] SortedSteps()
    {
        if (_children.Count == 0) return [];
        string[] steps = [.. _children.Keys];
        Array.Sort(steps, StringComparer.Ordinal);
        return steps;
    }
}
