using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Machinery.Api.Cel.Costs;

/// <summary>Prices a call by the sizes of its arguments. The same model gives the estimate, for ranges of sizes, and the actual
/// cost.</summary>
public delegate CelCallCost CelCostModel(CelSizes sizes);

/// <param name="Result">The size of what the function returns; null where it is unknown or always the same.</param>
public readonly record struct CelCallCost(CelRange Cost, CelRange? Result = null);

/// <summary>The sizes of a call's arguments: characters, bytes, elements or entries.</summary>
public readonly ref struct CelSizes
{
    private readonly ReadOnlySpan<CelValue> _values;
    private readonly ReadOnlySpan<CelOperand> _operands;

    internal CelSizes(ReadOnlySpan<CelValue> values) => _values = values;

    internal CelSizes(ReadOnlySpan<CelOperand> operands) => _operands = operands;

    public int Count => Math.Max(_values.Length, _operands.Length);

    public CelRange this[int index] => _operands.IsEmpty ? CelRange.Exactly(ValueSize.Of(_values[index])) : _operands[index].SizeOrUnknown;

    /// <summary>Of the strings in a list, on average if they are known; 0 for elements whose size does not matter.</summary>
    public CelRange ElementsOf(int index)
    {
        if (!_operands.IsEmpty) return _operands[index].ElementSize;
        var total = 0L;
        if (_values[index].Kind != CelKind.List) return CelRange.Unknown;
        var list = _values[index].AsList;
        for (var i = 0; i < list.Count; i++)
        {
            var element = list[i];
            // Code points are not counted: nothing has been paid yet, and a list can repeat a long text a million times.
            if (element.Kind == CelKind.String) total += element.AsString.Length;
            else if (element.Kind == CelKind.Bytes) total += element.AsBytes.Length;
        }

        return CelRange.Exactly(total == 0 ? 0 : ((total - 1) / list.Count) + 1);
    }

    /// <summary>An argument that is a number in the expression itself; null for any other.</summary>
    public long? Literal(int index) => _operands.IsEmpty ? _values[index].AsInt : _operands[index].Literal;
}
