using MiniKube.Machinery.Api.Cel.Syntax;
using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Machinery.Api.Cel.Costs;

/// <summary>Estimates what an expression costs, from the sizes that the types of its variables declare. Kubernetes accepts validation rules
/// by this estimate, so it has to come out the same.</summary>
/// <param name="selfSize">The size of the variable <c>self</c>; null if there is none.</param>
internal sealed class CostEstimator(long? selfSize)
{
    private static readonly CelRange One = CelRange.Exactly(1);
    private static readonly CelRange Zero = default;

    private readonly Dictionary<LocalVariable, CelOperand> _locals = [];

    public static CelRange Estimate(Expression expression, CelType? self) => new CostEstimator(self?.MaxSize).Of(expression).Cost;

    private CelOperand Of(Expression expression) => expression switch
    {
        LiteralExpression literal => new(Zero, CelRange.Exactly(ValueSize.Of(literal.Value)))
        {
            Literal = literal.Value.Kind == CelKind.Int ? literal.Value.AsInt : null,
        },
        NameExpression name => Of(name.Symbol),
        SelectExpression { Symbol: { } symbol } => Of(symbol),
        SelectExpression select => Of(select),
        CallExpression call => Of(call),
        ListExpression list => Of(list),
        MapExpression map => Of(map),
        ObjectExpression created => new(
            created.Fields.Aggregate(CelRange.Exactly(CelCosts.Object), (sum, field) => sum + Of(field.Value.Value).Cost)),
        LoopExpression loop => Of(loop),
        BindExpression bind => Of(bind),
        OptionalMapExpression map => Of(map),
        _ => new(Zero),
    };

    private CelOperand Of(Symbol? symbol) => symbol switch
    {
        InputVariable input => OfDeclared(One, input.Type),
        LocalVariable local => _locals[local] with { Cost = One },
        _ => new(One, One),
    };

    /// <summary>A part of a variable, whose type says how large it can be.</summary>
    private static CelOperand OfDeclared(CelRange cost, CelType? type)
    {
        if (type is null) return new(cost);
        var element = type.Kind is CelKind.List or CelKind.Map ? type.Parameters[^1] : null;
        return new(cost, SizeOf(type), type)
        {
            Keys = type.Kind == CelKind.Map ? SizeOf(type.Parameters[0]) : null,
            Values = element is null ? null : SizeOf(element),
            ElementSize = element is null ? CelRange.Unknown : LengthOf(element),
        };
    }

    private static CelRange LengthOf(CelType element) =>
        element.Kind is CelKind.String or CelKind.Bytes ? SizeOf(element) ?? CelRange.Unknown : Zero;

    private static CelRange? SizeOf(CelType type)
    {
        if (type.MaxSize is { } size) return new CelRange(0, (ulong)size);
        return type.Kind is CelKind.Bool or CelKind.Int or CelKind.Uint or CelKind.Double or CelKind.Timestamp or CelKind.Duration
            || type is { Kind: CelKind.Object, Fields: null, IsOptional: false } // addresses, quantities and the like
            ? One
            : null;
    }

    private CelOperand Of(SelectExpression select)
    {
        var operand = Of(select.Operand);
        if (select.Mode == SelectMode.Presence) return new(operand.Cost, One);
        var source = operand.Source is { IsOptional: true } optional ? optional.Parameters[0] : operand.Source;
        var field = source?.Fields?.Invoke(select.Field) ?? (source?.Kind == CelKind.Map ? source.Parameters[1] : null);
        var cost = operand.Cost + One;
        return field is null ? new(cost, operand.Values) : OfDeclared(cost, field);
    }

    private CelOperand Of(ListExpression list)
    {
        var elements = list.Elements.Select(e => Of(e.Value)).ToList();
        return new(elements.Aggregate(CelRange.Exactly(CelCosts.List), (sum, e) => sum + e.Cost), CelRange.Exactly(elements.Count))
        {
            Values = Common(elements),
            ElementSize = Common(elements) ?? Zero,
        };
    }

    private CelOperand Of(MapExpression map)
    {
        var keys = map.Entries.Select(e => Of(e.Key)).ToList();
        var values = map.Entries.Select(e => Of(e.Value)).ToList();
        return new(keys.Concat(values).Aggregate(CelRange.Exactly(CelCosts.Map), (sum, e) => sum + e.Cost), CelRange.Exactly(keys.Count))
        {
            Keys = Common(keys),
            Values = Common(values),
        };
    }

    private static CelRange? Common(List<CelOperand> operands) =>
        operands.Count == 0 ? null : operands.Select(o => o.SizeOrUnknown).Aggregate((a, b) => a.Or(b));

    private CelOperand Of(CallExpression call)
    {
        var operands = call.Operands.Select(Of).ToArray();
        var cost = operands.Aggregate(Zero, (sum, o) => sum + o.Cost);
        switch (call.Function)
        {
            case "_&&_" or "_||_":
                return new(cost with { Min = operands[0].Cost.Min }, One);
            case "_?_:_":
                var (then, otherwise) = (operands[1], operands[2]);
                return then with
                {
                    Cost = operands[0].Cost + then.Cost.Or(otherwise.Cost),
                    Size = then.SizeOrUnknown.Or(otherwise.SizeOrUnknown),
                    Source = then.Source ?? otherwise.Source,
                };
            case "dyn":
                return operands[0] with { Cost = cost + One };
            case "_[_]" or "_[?_]":
                var container = operands[0].Source is { IsOptional: true } optional ? optional.Parameters[0] : operands[0].Source;
                return container?.Kind is CelKind.List or CelKind.Map
                    ? OfDeclared(cost + One, container.Parameters[^1])
                    : new(cost + One, SizeOfComputed(operands[0].Values));
            default:
                return OfCall(call, operands, cost);
        }
    }

    /// <summary>What the types leave open can be the cheapest overload or the most expensive one.</summary>
    private static CelOperand OfCall(CallExpression call, CelOperand[] operands, CelRange arguments)
    {
        CelRange? cost = null, size = null;
        foreach (var overload in call.Overloads)
        {
            var price = (overload.IsEstimated ? overload.Cost : null)?.Invoke(new CelSizes(operands)) ?? new(One);
            cost = cost?.Or(price.Cost) ?? price.Cost;
            if (price.Result is { } result) size = size?.Or(result) ?? result;
            else size ??= SizeOf(overload.Result);
        }

        // Parts of lists are in what is made of the lists.
        var values = operands.FirstOrDefault().Values;
        foreach (var operand in operands.Skip(1)) values = operand.Values is { } more ? values?.Or(more) : values;
        if (call.Function == "split") values = operands[0].SizeOrUnknown with { Min = 0 };
        return new(arguments + (cost ?? One), size, Values: values)
        {
            ElementSize = operands.Length == 0 || call.Type.Kind != CelKind.List ? CelRange.Unknown : values ?? CelRange.Unknown,
        };
    }

    private CelOperand Of(LoopExpression loop)
    {
        var range = Of(loop.Range);
        var costs = LoopCosts.Of(loop.Kind);
        var element = ElementOf(range);
        var isMap = range.Source?.Kind == CelKind.Map || range.Keys is not null;
        var key = new CelOperand(One, isMap ? range.Keys : One);
        _locals[loop.First] = loop.Second is not null || isMap ? key : element;
        if (loop.Second is not null) _locals[loop.Second] = element;

        var body = Of(loop.Body);
        var step = body.Cost + CelRange.Exactly(costs.Added);
        if (loop.Kind is LoopKind.All or LoopKind.Exists) step = step with { Min = (ulong)costs.Added };
        if (loop.Filter is not null) step = Of(loop.Filter).Cost + step.Or(CelRange.Exactly(costs.Skipped));
        var isList = loop.Kind is LoopKind.List or LoopKind.SortBy;
        var sorting = loop.Kind == LoopKind.SortBy ? (range.SizeOrUnknown * range.SizeOrUnknown).Times(2) : Zero;
        return new(range.Cost + (range.SizeOrUnknown * step) + sorting + CelRange.Exactly(costs.Start + costs.End))
        {
            Size = isList || loop.Kind is LoopKind.Map or LoopKind.MapEntry ? range.SizeOrUnknown : One,
            Keys = loop.Kind == LoopKind.Map ? key.Size : null,
            Values = body.Size,
            ElementSize = isList ? body.SizeOrUnknown : CelRange.Unknown,
        };
    }

    private CelOperand ElementOf(in CelOperand container) => container.Source?.Kind is CelKind.List or CelKind.Map
        ? OfDeclared(One, container.Source.Parameters[^1])
        : new(One, SizeOfComputed(container.Values));

    /// <summary>Kubernetes takes an element of a computed list to be no larger than <c>self</c>, and definitions rely on it.</summary>
    private CelRange? SizeOfComputed(CelRange? known) =>
        selfSize is { } size && !(known?.Max < (ulong)size) ? new CelRange(0, (ulong)size) : known;

    private CelOperand Of(BindExpression bind)
    {
        var value = _locals[bind.Variable] = Of(bind.Value);
        var body = Of(bind.Body);
        return body with { Cost = value.Cost + body.Cost + CelRange.Exactly(CelCosts.List) };
    }

    private CelOperand Of(OptionalMapExpression map)
    {
        var target = Of(map.Target);
        _locals[map.Variable] = target.Source is { IsOptional: true } optional ? OfDeclared(One, optional.Parameters[0]) : target with
        {
            Cost = One,
        };
        var body = Of(map.Body);

        // As if the target were written twice: once to see whether it has a value, once to take it.
        var taken = target.Cost + One;
        return body with { Cost = taken + (taken + body.Cost + CelRange.Exactly(CelCosts.List + (map.IsFlat ? 0 : 1))).Or(One) };
    }
}
