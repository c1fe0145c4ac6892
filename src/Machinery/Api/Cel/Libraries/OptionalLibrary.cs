using MiniKube.Machinery.Api.Cel.Values;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Values that may be missing.</summary>
internal static class OptionalLibrary
{
    private static readonly CelType T = CelType.Parameter("T");
    private static readonly CelType Optional = CelType.Optional(T);

    public static IEnumerable<CelOverload> All =>
    [
        Global("optional.none", [], Optional, _ => CelOptional.None),
        Global("optional.of", [T], Optional, c => CelOptional.Of(c[0])),
        Global("optional.ofNonZeroValue", [T], Optional, c => IsZero(c[0]) ? CelOptional.None : CelOptional.Of(c[0])),
        Global("optional.unwrap", [CelType.List(Optional)], CelType.List(T), Unwrap),
        Method("unwrapOpt", CelType.List(Optional), [], CelType.List(T), Unwrap),
        Method("hasValue", Optional, [], CelType.Bool, c => Of(c[0]).HasValue),
        Method("value", Optional, [], T, c => Of(c[0]).Value),
        Method("or", Optional, [Optional], Optional, ShortCircuits),
        Method("orValue", Optional, [T], T, ShortCircuits),
        Method("first", CelType.List(T), [], Optional, c => At(c[0].AsList, 0)),
        Method("last", CelType.List(T), [], Optional, c => At(c[0].AsList, c[0].AsList.Count - 1)),
    ];

    private static CelOptional Of(in CelValue value) => (CelOptional)value.AsObject;

    private static CelValue At(CelList list, int index) => list.Count == 0 ? CelOptional.None : CelOptional.Of(list[index]);

    private static CelValue Unwrap(CelCall call)
    {
        call.Budget.Work(16L * call[0].AsList.Count);
        var values = new List<CelValue>();
        foreach (var element in call[0].AsList.ToArray())
        {
            if (!element.Is<CelOptional>(out var optional)) return CelValue.Fail($"value {element} is not optional");
            if (optional.HasValue) values.Add(optional.Value);
        }

        return CelValue.ListOf([.. values]);
    }

    private static bool IsZero(in CelValue value) => value.Kind switch
    {
        CelKind.Null => true,
        CelKind.Bool => !value.AsBool,
        CelKind.Int or CelKind.Uint or CelKind.Duration => value.AsInt == 0,
        CelKind.Double => value.AsDouble == 0,
        CelKind.String or CelKind.Bytes or CelKind.List or CelKind.Map => ValueSize.Of(value) == 0,
        CelKind.Timestamp => value.AsTimestamp == default,
        _ => value.Is<CelOptional>(out var optional) && !optional.HasValue,
    };
}
