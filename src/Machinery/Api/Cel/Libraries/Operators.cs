using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>The operators, under the names that messages of the checker have for them.</summary>
internal static class Operators
{
    private static readonly CelType T = CelType.Parameter("T");
    private static readonly CelType K = CelType.Parameter("K");
    private static readonly CelType[] Numbers = [CelType.Int, CelType.Uint, CelType.Double];
    private static readonly CelType[] Ordered =
        [CelType.Bool, CelType.Int, CelType.Uint, CelType.Double, CelType.String, CelType.Bytes, CelType.Timestamp, CelType.Duration];

    public static IEnumerable<CelOverload> All =>
    [
        Global("_==_", [T, T], CelType.Bool, c => c.AreEqual(c[0], c[1])) with { Cost = CelCosts.Compare },
        Global("_!=_", [T, T], CelType.Bool, c => !c.AreEqual(c[0], c[1])) with { Cost = CelCosts.Compare },
        .. Comparison("_<_", order => order < 0),
        .. Comparison("_<=_", order => order <= 0),
        .. Comparison("_>_", order => order > 0),
        .. Comparison("_>=_", order => order >= 0),
        Global("!_", [CelType.Bool], CelType.Bool, c => !c[0].AsBool),
        Global("_?_:_", [CelType.Bool, T, T], T, ShortCircuits),
        Global("@in", [T, CelType.List(T)], CelType.Bool, IsInList) with { Cost = CelCosts.Search },
        Global("@in", [K, CelType.Map(K, T)], CelType.Bool, c => c[1].AsMap.Contains(c[0])),
        Global("_[_]", [CelType.List(T), CelType.Int], T, c => At(c[0].AsList, c[1])) with { Decisive = 1 },
        Global("_[_]", [CelType.Map(K, T), K], T, At),
        Global("_[?_]", [CelType.List(T), CelType.Int], CelType.Optional(T), c => OptionalAt(c[0], c[1])) with { Decisive = 1 },
        Global("_[?_]", [CelType.Map(K, T), K], CelType.Optional(T), c => OptionalAt(c[0], c[1])),
        .. new[] { "_[_]", "_[?_]" }.SelectMany(name => new[]
        {
            Global(name, [CelType.Optional(CelType.List(T)), CelType.Int], CelType.Optional(T), AtOptional),
            Global(name, [CelType.Optional(CelType.Map(K, T)), K], CelType.Optional(T), AtOptional),
        }),
    ];

    /// <summary>Numbers of different types can be compared; other values only with their own kind.</summary>
    private static IEnumerable<CelOverload> Comparison(string name, Func<int, bool> isTrue)
    {
        CelBody body = c => Equality.Compare(c[0], c[1]) is { } order ? isTrue(order) : CelValue.Fail("NaN values cannot be ordered");
        foreach (var type in Ordered)
        {
            yield return Global(name, [type, type], CelType.Bool, body) with
            {
                Cost = type.Kind is CelKind.String or CelKind.Bytes ? CelCosts.Compare : null,
            };
        }

        foreach (var left in Numbers)
        {
            foreach (var right in Numbers)
            {
                if (left != right) yield return Global(name, [left, right], CelType.Bool, body);
            }
        }
    }

    private static CelValue IsInList(CelCall call)
    {
        var list = call[1].AsList;
        CelValue result = false;
        for (var i = 0; i < list.Count; i++)
        {
            var element = list[i];
            if (call.AreEqual(call[0], element)) return true;
            if (element.IsError && !result.IsError) result = element;
        }

        return result;
    }

    private static CelValue At(CelList list, in CelValue index)
    {
        if (IndexOf(index) is not { } at) return CelValue.Fail($"unsupported index value {index} in list");
        return at >= 0 && at < list.Count ? list[(int)at] : CelValue.Fail($"index out of bounds: {index}");
    }

    private static long? IndexOf(in CelValue index) => index.Kind switch
    {
        CelKind.Int => index.AsInt,
        CelKind.Uint => (long)Math.Min(index.AsUint, long.MaxValue),
        CelKind.Double when Math.Floor(index.AsDouble) == index.AsDouble && Math.Abs(index.AsDouble) < int.MaxValue => (long)index.AsDouble,
        _ => null,
    };

    private static CelValue At(CelCall call) =>
        call[0].AsMap.TryGet(call[1], out var value) ? value : CelValue.Fail($"no such key: {call[1]}");

    private static CelValue OptionalAt(in CelValue container, in CelValue key)
    {
        if (container.Kind == CelKind.Map)
        {
            if (!container.AsMap.TryGet(key, out var value)) return CelOptional.None;
            return value.IsError ? value : CelOptional.Of(value);
        }

        if (container.Kind != CelKind.List) return CelOptional.None;
        var element = IndexOf(key) is { } at && at >= 0 && at < container.AsList.Count ? container.AsList[(int)at] : (CelValue?)null;
        return element switch
        {
            null => CelOptional.None,
            { IsError: true } error => error,
            { } found => CelOptional.Of(found),
        };
    }

    /// <summary>What is inside of a missing value is missing.</summary>
    private static CelValue AtOptional(CelCall call)
    {
        var optional = (CelOptional)call[0].AsObject;
        return optional.HasValue ? OptionalAt(optional.Value, call[1]) : CelOptional.None;
    }
}
