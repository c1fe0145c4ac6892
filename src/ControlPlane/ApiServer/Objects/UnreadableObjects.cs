using System.Collections.Immutable;
using MiniKube.Machinery.Api.Errors;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>The objects of a kind that exist but cannot be decrypted. A read that could include one of them fails: a client that did not
/// get the object would conclude that it was deleted. Immutable.</summary>
public sealed class UnreadableObjects
{
    private readonly ImmutableDictionary<string, KeyValue> _values;

    private UnreadableObjects(ImmutableDictionary<string, KeyValue> values) => _values = values;

    public static UnreadableObjects None { get; } = new(ImmutableDictionary<string, KeyValue>.Empty);

    public int Count => _values.Count;

    /// <summary>As <see cref="StoredObject.Key"/>.</summary>
    public IEnumerable<string> Keys => _values.Keys;

    /// <summary>As they are stored.</summary>
    public IEnumerable<KeyValue> Values => _values.Values;

    /// <summary>Whether a read could include the object, whose labels and fields are unknown.</summary>
    /// <param name="key">As <see cref="StoredObject.Key"/>.</param>
    /// <param name="ns">Empty for all namespaces.</param>
    /// <param name="name">Null for all names.</param>
    public static bool IsInScope(string key, string ns, string? name)
    {
        int slash = key.IndexOf('/', StringComparison.Ordinal);
        return (ns.Length == 0 || key.AsSpan(0, Math.Max(slash, 0)).SequenceEqual(ns))
            && (name is null || key.AsSpan(slash + 1).SequenceEqual(name));
    }

    public static StatusException Error(KeyValue value) =>
        ApiErrors.InternalError($"unable to transform key \"{value.Key.ToStringUtf8()}\": the stored object cannot be decrypted; "
            + "see the log of the API server");

    public KeyValue? Find(string key) => Count == 0 ? null : _values.GetValueOrDefault(key);

    public UnreadableObjects With(string key, KeyValue value) => new(_values.SetItem(key, value));

    public UnreadableObjects Without(string key) => new(_values.Remove(key));

    /// <exception cref="StatusException">500: one of the objects is in the scope.</exception>
    public void RequireNone(string ns, string? name)
    {
        if (Count == 0) return;
        foreach (var (key, value) in _values)
            if (IsInScope(key, ns, name))
                throw Error(value);
    }
}
