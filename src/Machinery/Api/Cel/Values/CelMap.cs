using MiniKube.Machinery.Api.Cel.Evaluation;

namespace MiniKube.Machinery.Api.Cel.Values;

/// <summary>A map, or an object with fields.</summary>
public abstract class CelMap
{
    public abstract int Count { get; }

    /// <summary>Whether reading a value evaluates an expression. Such a map cannot be printed or written to a document.</summary>
    public virtual bool IsLazy => false;

    /// <summary>Whether it can have members that are not among its keys.</summary>
    internal virtual bool HidesMembers => false;

    /// <summary>In the order in which they are iterated.</summary>
    /// <param name="budget">Counts the hidden members that are skipped. The caller counts the keys.</param>
    public abstract IEnumerable<CelValue> Keys(CelBudget? budget);

    public abstract bool TryGet(in CelValue key, out CelValue value);

    /// <summary>The value of a string key.</summary>
    public virtual bool TryGetField(string name, out CelValue value) => TryGet(name, out value);

    /// <summary>The operator <c>in</c>. It differs from <see cref="TryGet"/> for a map that has a default value.</summary>
    internal virtual bool Contains(in CelValue key) => TryGet(key, out _);

    internal virtual bool IsEqualTo(CelMap other, CelBudget? budget)
    {
        if (Count != other.Count) return false;
        foreach (var key in Keys(budget))
        {
            budget?.Read(key);
            if (!TryGet(key, out var mine) || !other.TryGet(key, out var theirs) || !Equality.AreEqual(mine, theirs, budget)) return false;
        }

        return true;
    }
}

/// <summary>A map in memory.</summary>
internal class DictionaryMap(Dictionary<CelValue, CelValue> entries) : CelMap
{
    public override int Count => entries.Count;

    public override IEnumerable<CelValue> Keys(CelBudget? budget) => entries.Keys;

    /// <summary>What cannot be a key is not hashed: a list can take any time and any depth of the stack.</summary>
    public override bool TryGet(in CelValue key, out CelValue value)
    {
        value = default;
        return key.Kind is CelKind.Bool or CelKind.Int or CelKind.Uint or CelKind.Double or CelKind.String
            && entries.TryGetValue(key, out value);
    }

    /// <summary>Returns an error where the key is there already, or cannot be one.</summary>
    /// <param name="replaces">A repeated key is not an error.</param>
    public static CelValue? Add(Dictionary<CelValue, CelValue> entries, in CelValue key, in CelValue value, bool replaces = false)
    {
        if (!IsKey(key)) return CelValue.Fail("unsupported key type");
        if (replaces) entries[key] = value;
        else if (!entries.TryAdd(key, value)) return CelValue.Fail($"Failed with repeated key: {key}");
        return null;
    }

    public static bool IsKey(in CelValue key) => key.Kind is CelKind.Bool or CelKind.Int or CelKind.Uint or CelKind.String;
}

/// <summary>An object that an expression has created.</summary>
internal sealed class CreatedObject(string type, Dictionary<CelValue, CelValue> fields) : DictionaryMap(fields)
{
    public string Type => type;
}

/// <summary>An opaque value, such as an IP address. It is used by the functions that know its type.</summary>
public abstract class CelObject
{
    public abstract CelType Type { get; }

    /// <summary>For the cost of functions: the size of what is inside.</summary>
    public virtual long Size => 1;

    /// <summary>The work that is counted whenever a function takes the value. It must not be 0 if the value can be large.</summary>
    public long StepsToRead { get; init; }

    public abstract bool IsEqualTo(CelObject other, CelBudget? budget);
}

/// <summary>An opaque value around one of .NET that has the right equality.</summary>
public class CelObject<T>(CelType type, T value) : CelObject
    where T : notnull
{
    public override CelType Type => type;

    public T Value => value;

    public override bool IsEqualTo(CelObject other, CelBudget? budget) => other is CelObject<T> same && value.Equals(same.Value);

    public override string ToString() => value.ToString()!;
}

/// <summary>A value that may be missing.</summary>
public sealed class CelOptional : CelObject
{
    private static readonly CelType AnyOptional = CelType.Optional(CelType.Dyn);

    private readonly CelValue _value;

    private CelOptional(CelValue value, bool hasValue) =>
        (_value, HasValue, StepsToRead) = (value, hasValue, 4 + CelBudget.StepsToRead(value));

    public static CelOptional None { get; } = new(default, false);

    public bool HasValue { get; }

    public override CelType Type => AnyOptional;

    public override long Size
    {
        get
        {
            var inner = this;
            while (inner._value.Is<CelOptional>(out var next)) inner = next;
            return ValueSize.Of(inner._value);
        }
    }

    public CelValue Value => HasValue ? _value : CelValue.Fail("optional.none() dereference");

    public static CelOptional Of(CelValue value) => new(value, true);

    public override bool IsEqualTo(CelObject other, CelBudget? budget) =>
        other is CelOptional optional && HasValue == optional.HasValue && (!HasValue || Equality.AreEqual(_value, optional._value, budget));

    public override string ToString() => HasValue ? ValueText.OfContainer(this) : "optional.none()";
}
