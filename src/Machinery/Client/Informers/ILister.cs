namespace MiniKube.Machinery.Client.Informers;

/// <summary>Reads an informer's cache. Objects are shared and immutable, and collections are snapshots.</summary>
public interface ILister<T>
{
    /// <param name="key"><c>namespace/name</c>, or <c>name</c> for a cluster-scoped kind.</param>
    T? Get(string key);

    T? Get(string? ns, string name);

    IReadOnlyCollection<T> List();

    IReadOnlyCollection<T> InNamespace(string ns);

    /// <summary>Returns the objects for all given index values, from one snapshot of the cache.</summary>
    /// <exception cref="ArgumentException">There is no such index.</exception>
    IReadOnlyCollection<T> ByIndex(string index, params ReadOnlySpan<string> values);
}
