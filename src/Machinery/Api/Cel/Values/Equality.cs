using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Cel.Values;

/// <summary>Which values are equal, and which is the smaller one.</summary>
internal static class Equality
{
    /// <param name="budget">Counts the steps: nested lists can be far larger than the expression that makes them.</param>
    public static bool AreEqual(in CelValue a, in CelValue b, CelBudget? budget)
    {
        budget?.Work(CelLimits.WorkPerCost);
        budget?.Read(a);
        budget?.Read(b);
        if (IsNumber(a.Kind) && IsNumber(b.Kind)) return CompareNumbers(a, b) == 0;
        if (a.Kind != b.Kind) return false;
        return a.Kind switch
        {
            CelKind.Null => true,
            CelKind.Bool => a.AsBool == b.AsBool,
            CelKind.String => a.AsString == b.AsString,
            CelKind.Bytes => a.AsBytes.Span.SequenceEqual(b.AsBytes.Span),
            CelKind.Timestamp => a.AsTimestamp == b.AsTimestamp,
            CelKind.Duration => a.AsDuration == b.AsDuration,
            CelKind.List => a.AsList.IsEqualTo(b.AsList, budget),
            CelKind.Map => a.AsMap.IsEqualTo(b.AsMap, budget),
            CelKind.Object => a.AsObject is CelObject x && b.AsObject is CelObject y && x.IsEqualTo(y, budget),
            CelKind.Type => a.AsType.Name == b.AsType.Name,
            _ => false,
        };
    }

    /// <summary>Equal values have the same. The order of elements does not count, as it does not for the equality of some lists.</summary>
    /// <param name="budget">Counts the steps, as for <see cref="AreEqual"/>.</param>
    public static int Hash(in CelValue value, CelBudget? budget)
    {
        budget?.Work(CelLimits.WorkPerCost);
        budget?.Read(value);
        return value.Kind switch
        {
            CelKind.Int or CelKind.Uint or CelKind.Double => HashNumber(Real(value)),
            CelKind.Bool => value.AsBool ? 1 : 2,
            CelKind.String => string.GetHashCode(value.AsString),
            CelKind.Bytes => HashBytes(value.AsBytes.Span),
            CelKind.Timestamp => value.AsTimestamp.GetHashCode(),
            CelKind.Duration => value.AsDuration.GetHashCode(),
            CelKind.List => HashList(value.AsList, budget),
            CelKind.Map => HashMap(value.AsMap, budget),
            _ => (int)value.Kind,
        };
    }

    /// <summary>Null where the values have no order: they are of different types, or not a number.</summary>
    public static int? Compare(in CelValue a, in CelValue b)
    {
        if (IsNumber(a.Kind) && IsNumber(b.Kind)) return CompareNumbers(a, b);
        if (a.Kind != b.Kind) return null;
        return a.Kind switch
        {
            CelKind.Bool => a.AsBool.CompareTo(b.AsBool),
            CelKind.String => CompareText(a.AsString, b.AsString),
            CelKind.Bytes => a.AsBytes.Span.SequenceCompareTo(b.AsBytes.Span),
            CelKind.Timestamp => a.AsTimestamp.CompareTo(b.AsTimestamp),
            CelKind.Duration => a.AsDuration.CompareTo(b.AsDuration),
            _ => null,
        };
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsNumber(CelKind kind) => kind is CelKind.Int or CelKind.Uint or CelKind.Double;

    /// <summary>Randomized: numbers with the same <see cref="double.GetHashCode"/> are easy to find.</summary>
    private static int HashNumber(double number)
    {
        var bits = number == 0 ? 0 : BitConverter.DoubleToInt64Bits(number);
        return HashCode.Combine((int)bits, (int)(bits >> 32));
    }

    private static int HashBytes(ReadOnlySpan<byte> bytes)
    {
        var hash = default(HashCode);
        hash.AddBytes(bytes);
        return hash.ToHashCode();
    }

    private static int HashList(CelList list, CelBudget? budget)
    {
        var sum = list.Count;
        for (var i = 0; i < list.Count; i++) sum = unchecked(sum + HashCode.Combine(Hash(list[i], budget)));
        return sum;
    }

    private static int HashMap(CelMap map, CelBudget? budget)
    {
        var sum = map.Count;
        foreach (var key in map.Keys(budget))
        {
            if (map.TryGet(key, out var value)) sum = unchecked(sum + HashCode.Combine(Hash(key, budget), Hash(value, budget)));
        }

        return sum;
    }

    /// <summary>An integer is compared with a double as a double, which holds only some of the large ones.</summary>
    private static int? CompareNumbers(in CelValue a, in CelValue b)
    {
        if (a.Kind != CelKind.Double && b.Kind != CelKind.Double) return Whole(a).CompareTo(Whole(b));
        var (x, y) = (Real(a), Real(b));
        return double.IsNaN(x) || double.IsNaN(y) ? null : x.CompareTo(y);
    }

    private static Int128 Whole(in CelValue value) => value.Kind == CelKind.Uint ? value.AsUint : value.AsInt;

    private static double Real(in CelValue value) => value.Kind == CelKind.Double ? value.AsDouble : (double)Whole(value);

    /// <summary>By code points, which is not the order of UTF-16 where surrogates are involved.</summary>
    private static int CompareText(string a, string b)
    {
        var at = a.AsSpan().CommonPrefixLength(b);
        if (at == a.Length || at == b.Length) return a.Length.CompareTo(b.Length);
        var (x, y) = (a[at], b[at]);

        // Surrogates stand for the largest code points, but are not the largest characters.
        return char.IsSurrogate(x) == char.IsSurrogate(y) ? x.CompareTo(y) : char.IsSurrogate(x).CompareTo(char.IsSurrogate(y));
    }
}

/// <summary>For dictionaries whose keys come from a request: however many of them collide, the budget ends it.</summary>
internal sealed class BudgetedComparer(CelBudget? budget) : IEqualityComparer<CelValue>
{
    public bool Equals(CelValue x, CelValue y) => Equality.AreEqual(x, y, budget);

    public int GetHashCode(CelValue value) => Equality.Hash(value, budget);
}

/// <summary>How large values are, for the cost of functions: characters, bytes, elements or entries.</summary>
internal static class ValueSize
{
    public static long Of(in CelValue value) => value.Kind switch
    {
        CelKind.String => TextLength.Of(value.AsString),
        CelKind.Bytes => value.AsBytes.Length,
        CelKind.List => value.AsList.Count,
        CelKind.Map => value.AsMap.Count,
        CelKind.Object => (value.AsObject as CelObject)?.Size ?? 1,
        _ => 1,
    };
}
