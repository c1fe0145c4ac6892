using System.Collections.Immutable;

namespace MiniKube.Machinery.Histories.Objects;

/// <summary>An API object as far as the judges look at it: what clients write, by name, whether a finalizer holds it, and whether it was
/// deleted meanwhile. Compared by value.</summary>
public sealed class ObjectState : IEquatable<ObjectState>
{
    private readonly ImmutableSortedDictionary<string, string> _fields;
    private readonly string _text;

    private ObjectState(ImmutableSortedDictionary<string, string> fields, bool isHeld, bool isBeingDeleted)
    {
        (_fields, IsHeld, IsBeingDeleted) = (fields, isHeld, isBeingDeleted);
        _text = string.Join(' ', fields.Select(f => $"{f.Key}={f.Value}")) + (isHeld ? " held" : "") + (isBeingDeleted ? " deleting" : "");
    }

    public bool IsHeld { get; }

    public bool IsBeingDeleted { get; }

    public string? this[string field] => _fields.GetValueOrDefault(field);

    public static ObjectState Of(IEnumerable<KeyValuePair<string, string>> fields, bool isHeld = false, bool isBeingDeleted = false) =>
        new(fields.ToImmutableSortedDictionary(StringComparer.Ordinal), isHeld, isBeingDeleted);

    public ObjectState With(string field, string value) => new(_fields.SetItem(field, value), IsHeld, IsBeingDeleted);

    public ObjectState With(bool? held = null, bool? beingDeleted = null) => new(_fields, held ?? IsHeld, beingDeleted ?? IsBeingDeleted);

    public bool Equals(ObjectState? other) => other is not null && _text == other._text;

    public override bool Equals(object? obj) => Equals(obj as ObjectState);

    public override int GetHashCode() => _text.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => _text;
}
