using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Machinery.Api.Cel;

/// <summary>The type of an expression or a variable. Types are compared by <see cref="Matches"/>; what they say about sizes counts only for
/// the estimated cost.</summary>
public sealed class CelType
{
    /// <summary>The name of optional types.</summary>
    internal const string OptionalName = "optional_type";

    private static readonly CelType[] None = [];

    /// <summary>The types that this one consists of. A few calls can make one of any size: beyond a limit, its parts are dynamic.</summary>
    private readonly int _parts;

    private CelType(CelKind kind, string name, params CelType[] parameters)
    {
        _parts = 1 + parameters.Sum(p => p._parts);
        var isLarge = _parts > CelLimits.TypeParts;
        (Kind, Name, Parameters) = (kind, name, isLarge ? Array.ConvertAll(parameters, _ => Dyn) : parameters);
        if (isLarge) _parts = 1 + parameters.Length;
    }

    public static CelType Null { get; } = new(CelKind.Null, "null");

    public static CelType Bool { get; } = new(CelKind.Bool, "bool");

    public static CelType Int { get; } = new(CelKind.Int, "int");

    public static CelType Uint { get; } = new(CelKind.Uint, "uint");

    public static CelType Double { get; } = new(CelKind.Double, "double");

    public static CelType String { get; } = new(CelKind.String, "string");

    public static CelType Bytes { get; } = new(CelKind.Bytes, "bytes");

    public static CelType Timestamp { get; } = new(CelKind.Timestamp, "timestamp");

    public static CelType Duration { get; } = new(CelKind.Duration, "duration");

    public static CelType Dyn { get; } = new(CelKind.Dyn, "dyn");

    /// <summary>The type of an expression for which an error was reported.</summary>
    internal static CelType Error { get; } = new(CelKind.Error, "!error!");

    public CelKind Kind { get; }

    public string Name { get; }

    /// <summary>Of a list its elements, of a map its keys and values, of a type what it describes.</summary>
    public IReadOnlyList<CelType> Parameters { get; }

    /// <summary>The largest number of characters, elements or entries that a value can have; null where nothing is declared.</summary>
    public long? MaxSize { get; private init; }

    internal bool IsOptional => Kind == CelKind.Object && Name == OptionalName;

    /// <summary>Nothing is known before the evaluation, or an error was reported already.</summary>
    internal bool IsDynamic => Kind is CelKind.Dyn or CelKind.Error;

    /// <summary>Finds the type of a field; null for types whose fields cannot be selected.</summary>
    internal Func<string, CelType?>? Fields { get; private init; }

    public static CelType List(CelType element) => new(CelKind.List, "list", element);

    public static CelType Map(CelType key, CelType value) => new(CelKind.Map, "map", key, value);

    public static CelType Optional(CelType value) => new(CelKind.Object, OptionalName, value);

    /// <summary>The type of a type: that of the expression <c>int</c>.</summary>
    public static CelType Type(CelType? described = null) => new(CelKind.Type, "type", described is null ? None : [described]);

    /// <summary>An opaque type, whose values are taken apart by functions only.</summary>
    public static CelType Opaque(string name) => new(CelKind.Object, name);

    /// <param name="fields">Returns null for a field that does not exist. Asked while an expression is checked, so types may refer to
    /// themselves.</param>
    public static CelType Object(string name, Func<string, CelType?> fields) => new(CelKind.Object, LimitName(name)) { Fields = fields };

    /// <summary>Names contain the path in a schema, and are copied and compared often. The end of a long one is replaced with a hash, so
    /// that different names stay different.</summary>
    public static string LimitName(string name) => name.Length <= CelLimits.TypeLength
        ? name
        : LongText.Cut(name, CelLimits.TypeLength / 2) + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    /// <summary>The parameter of a generic function. Within a signature, the same instance stands for the same type.</summary>
    public static CelType Parameter(string name) => new(CelKind.Parameter, name);

    /// <summary>The same type for values of limited size.</summary>
    public CelType WithMaxSize(long? size) => new(Kind, Name, [.. Parameters]) { MaxSize = size, Fields = Fields };

    /// <summary>As in messages of the checker: <c>list(int)</c>, <c>map(string, dyn)</c>. A long text is cut.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        AppendTo(text);
        return LongText.Cut(text.ToString(), CelLimits.TypeLength);
    }

    internal CelType With(CelType[] parameters) => new(Kind, Name, parameters) { MaxSize = MaxSize, Fields = Fields };

    /// <summary>Whether both are the same type, disregarding sizes.</summary>
    public bool Matches(CelType other)
    {
        if (ReferenceEquals(this, other)) return true;
        if (Kind == CelKind.Parameter || Kind != other.Kind || Name != other.Name || Parameters.Count != other.Parameters.Count)
            return false;
        for (var i = 0; i < Parameters.Count; i++)
        {
            if (!Parameters[i].Matches(other.Parameters[i])) return false;
        }

        return true;
    }

    private void AppendTo(StringBuilder text)
    {
        text.Append(Name);
        for (var i = 0; i < Parameters.Count && text.Length <= CelLimits.TypeLength; i++)
            Parameters[i].AppendTo(text.Append(i == 0 ? "(" : ", "));
        if (Parameters.Count > 0 && text.Length <= CelLimits.TypeLength) text.Append(')');
    }
}
