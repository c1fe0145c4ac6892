using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Quantities;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Amounts of resources: <c>quantity("100m")</c>.</summary>
internal static class QuantityLibrary
{
    private static readonly Int128 Unit = QuantityAmount.NanosPerUnit;

    public static CelType Type { get; } = CelType.Opaque("kubernetes.Quantity");

    public static IEnumerable<CelOverload> All =>
    [
        Global("quantity", [CelType.String], Type, c => TryParse(c[0].AsString, out var amount) is { } error
            ? CelValue.Fail(error)
            : Of(amount)) with { Cost = CelCosts.ReadFirst },
        Global("isQuantity", [CelType.String], CelType.Bool, c => TryParse(c[0].AsString, out _) is null) with
        {
            Cost = CelCosts.ReadFirst,
        },
        Global("sign", [Type], CelType.Int, c => (long)Int128.Sign(AmountOf(c[0]).Nanos)),
        Method("isGreaterThan", Type, [Type], CelType.Bool, c => Compare(c) > 0),
        Method("isLessThan", Type, [Type], CelType.Bool, c => Compare(c) < 0),
        Method("compareTo", Type, [Type], CelType.Int, c => (long)Compare(c)),
        Method("asApproximateFloat", Type, [], CelType.Double, c => (double)AmountOf(c[0]).Nanos / 1e9),
        Method("isInteger", Type, [], CelType.Bool, c => IsInteger(AmountOf(c[0]))),
        Method("asInteger", Type, [], CelType.Int, c => IsInteger(AmountOf(c[0]))
            ? (long)(AmountOf(c[0]).Nanos / Unit)
            : CelValue.Fail("cannot convert value to integer")),
        Method("add", Type, [Type], Type, c => Of(AmountOf(c[0]) + AmountOf(c[1]))),
        Method("add", Type, [CelType.Int], Type, c => Of(AmountOf(c[0]) + Whole(c[1].AsInt))),
        Method("sub", Type, [Type], Type, c => Of(AmountOf(c[0]) - AmountOf(c[1]))),
        Method("sub", Type, [CelType.Int], Type, c => Of(AmountOf(c[0]) - Whole(c[1].AsInt))),
    ];

    /// <summary>Kubernetes reads a quantity without digits, such as <c>Gi</c>, as zero.</summary>
    private static string? TryParse(string text, out QuantityAmount amount) =>
        QuantityParser.TryParse(text, out amount) is { } error
        && (text.Length == 0 || QuantityParser.TryParse(text.Insert(text[0] is '+' or '-' ? 1 : 0, "0"), out amount) is not null)
            ? error
            : null;

    /// <summary>The largest amount also stands for all larger ones, so its value is not known.</summary>
    private static bool IsInteger(QuantityAmount amount) => amount.Nanos % Unit == 0 && Int128.Abs(amount.Nanos) < QuantityAmount.Max;

    private static int Compare(CelCall call) => AmountOf(call[0]).Nanos.CompareTo(AmountOf(call[1]).Nanos);

    private static QuantityAmount Whole(long number) => new(number * Unit, QuantityFormat.DecimalExponent);

    private static QuantityAmount AmountOf(in CelValue value) => ((AmountObject)value.AsObject).Amount;

    public static CelValue Of(QuantityAmount amount) => new AmountObject(amount);

    private sealed class AmountObject(QuantityAmount amount) : CelObject
    {
        public QuantityAmount Amount => amount;

        public override CelType Type => QuantityLibrary.Type;

        public override bool IsEqualTo(CelObject other, CelBudget? budget) =>
            other is AmountObject same && amount.Nanos == same.Amount.Nanos;

        public override string ToString() => amount.ToString();
    }
}
