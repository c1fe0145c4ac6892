using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Syntax;
using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>Evaluates something for each element of a list, or each key of a map.</summary>
internal sealed class LoopNode(LoopExpression loop, Node range, Node? filter, Node body) : Node
{
    private readonly LoopCosts _costs = LoopCosts.Of(loop.Kind);
    private readonly int _first = loop.First.Slot;
    private readonly int _second = loop.Second?.Slot ?? -1;

    public override CelValue Evaluate(Frame frame)
    {
        var values = range.Evaluate(frame);
        if (values.IsError) return values;
        frame.Budget.Charge(_costs.Start + _costs.End);
        if (loop.Kind == LoopKind.SortBy) frame.Budget.Charge(2 * ValueSize.Of(values) * ValueSize.Of(values));
        var result = LoopResult.Begin(loop.Kind);
        return values.Kind switch
        {
            CelKind.List => OverList(frame, values.AsList, result),
            CelKind.Map => OverMap(frame, values.AsMap, result),
            _ => CelValue.Fail("no such overload"),
        };
    }

    private CelValue OverList(Frame frame, CelList list, LoopResult result)
    {
        for (var i = 0; i < list.Count; i++)
        {
            var element = list[i];
            if (Step(frame, _second < 0 ? element : i, element, result) is { } early) return early;
        }

        return result.End();
    }

    private CelValue OverMap(Frame frame, CelMap map, LoopResult result)
    {
        foreach (var key in map.Keys(frame.Budget))
        {
            CelValue value = default;
            if (_second >= 0) map.TryGet(key, out value);
            if (Step(frame, key, value, result) is { } early) return early;
        }

        return result.End();
    }

    /// <summary>Returns the result where it is certain before the last element.</summary>
    private CelValue? Step(Frame frame, in CelValue first, in CelValue second, LoopResult result)
    {
        frame.Budget.Cancellation.ThrowIfCancellationRequested();
        if (first.IsError) return first;
        if (second.IsError) return second;
        frame.Budget.Read(first);
        frame.Budget.Read(second);
        frame.Local(_first) = first;
        if (_second >= 0) frame.Local(_second) = second;
        if (filter is not null)
        {
            var condition = filter.Evaluate(frame);
            if (condition.Kind != CelKind.Bool) return NotBool(condition);
            if (!condition.AsBool)
            {
                frame.Budget.Charge(_costs.Skipped);
                return null;
            }
        }

        frame.Budget.Charge(_costs.Added);
        return result.Add(first, body.Evaluate(frame), frame.Budget);
    }
}

/// <summary><c>a.optMap(x, f(x))</c></summary>
internal sealed class OptionalMapNode(OptionalMapExpression map, Node target, Node body) : Node
{
    private readonly int _slot = map.Variable.Slot;

    public override CelValue Evaluate(Frame frame)
    {
        var value = target.Evaluate(frame);
        if (value.IsError) return value;
        if (!value.Is<CelOptional>(out var optional)) return CelValue.Fail("no such overload");
        if (!optional.HasValue) return CelOptional.None;
        frame.Budget.Charge(CelCosts.List);
        frame.Local(_slot) = optional.Value;
        var result = body.Evaluate(frame);
        return map.IsFlat || result.IsError ? result : CelOptional.Of(result);
    }
}

/// <summary><c>cel.bind(x, value, f(x))</c>. An error in the value matters only if the body uses it.</summary>
internal sealed class BindNode(int slot, Node value, Node body) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        frame.Budget.Charge(CelCosts.List);
        var bound = value.Evaluate(frame);
        frame.Local(slot) = bound;
        return body.Evaluate(frame);
    }
}
