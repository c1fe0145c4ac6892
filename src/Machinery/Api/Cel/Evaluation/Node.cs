using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>A part of a compiled expression. Nodes are shared by all evaluations; what changes is in the frame.</summary>
internal abstract class Node
{
    public abstract CelValue Evaluate(Frame frame);

    protected static CelValue NotBool(in CelValue value) => value.IsError ? value : CelValue.Fail("no such overload");

    /// <summary>In Kubernetes, looking for a field of null or of a scalar is not an error: <c>has(oldObject.spec)</c> is false for a new
    /// object.</summary>
    protected static bool IsAbsentIn(in CelValue target, Frame frame) =>
        frame.Budget.IsKubernetes && target.Kind is not (CelKind.List or CelKind.Map);
}

/// <summary>An evaluation can start with little stack left: a variable of a policy is evaluated where another expression uses it.</summary>
internal sealed class StackCheckNode(Node inner) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return inner.Evaluate(frame);
    }
}

internal sealed class ConstantNode(CelValue value) : Node
{
    public CelValue Value => value;

    public override CelValue Evaluate(Frame frame) => value;
}

internal sealed class InputNode(int index) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        frame.Budget.Charge(1);
        return frame.Input(index);
    }
}

internal sealed class LocalNode(int slot) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        frame.Budget.Charge(1);
        return frame.Local(slot);
    }
}

/// <summary><c>a.b</c>. A missing field of an optional value is missing too.</summary>
internal sealed class SelectNode(Node operand, string field, bool isOptional) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        var target = operand.Evaluate(frame);
        if (target.IsError) return target;
        frame.Budget.Charge(1);
        var wraps = isOptional;
        if (target.Is<CelOptional>(out var optional))
        {
            if (!optional.HasValue) return CelOptional.None;
            (target, wraps) = (optional.Value, true);
        }

        if (target.Kind != CelKind.Map)
            return wraps && IsAbsentIn(target, frame) ? CelOptional.None : CelValue.Fail("no such overload");
        frame.Budget.Work(field.Length);
        var isFound = target.AsMap.TryGetField(field, out var value);
        frame.Budget.Read(value);
        if (!wraps) return isFound ? value : CelValue.Fail($"no such key: {field}");
        if (value.IsError) return value;

        return isFound ? CelOptional.Of(value) : CelOptional.None;
    }
}

/// <summary><c>has(a.b)</c></summary>
internal sealed class PresenceNode(Node operand, string field) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        var target = operand.Evaluate(frame);
        if (target.IsError) return target;
        if (target.Is<CelOptional>(out var optional))
        {
            if (!optional.HasValue) return false;
            target = optional.Value;
        }

        if (target.Kind != CelKind.Map) return IsAbsentIn(target, frame) ? false : CelValue.Fail("no such overload");
        frame.Budget.Work(field.Length);
        var isFound = target.AsMap.TryGetField(field, out var value);
        frame.Budget.Read(value);
        return isFound;
    }
}

/// <summary>Is true if all are, and false if one is, even if others fail. <c>||</c> is the same with true and false exchanged.</summary>
internal sealed class LogicNode(Node[] terms, bool decisive) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        CelValue? failure = null;
        foreach (var term in terms)
        {
            var value = term.Evaluate(frame);
            frame.Budget.Work(1 + CelBudget.StepsToRead(value));
            if (value.Kind != CelKind.Bool) failure ??= NotBool(value);
            else if (value.AsBool == decisive) return decisive;
        }

        return failure ?? !decisive;
    }
}

internal sealed class ConditionalNode(Node condition, Node then, Node otherwise) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        var value = condition.Evaluate(frame);
        frame.Budget.Work(1);
        return value.Kind == CelKind.Bool ? (value.AsBool ? then : otherwise).Evaluate(frame) : NotBool(value);
    }
}

/// <summary><c>a.or(b)</c> and <c>a.orValue(b)</c>. The alternative is evaluated only if it is needed. In Kubernetes, a value
/// that is not optional is returned as it is.</summary>
internal sealed class AlternativeNode(Node first, Node alternative, bool unwraps) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        var value = first.Evaluate(frame);
        frame.Budget.Work(1);
        if (!value.Is<CelOptional>(out var optional)) return frame.Budget.IsKubernetes ? value : NotBool(value);
        frame.Budget.Charge(1);
        return !optional.HasValue ? alternative.Evaluate(frame) : unwraps ? optional.Value : value;
    }
}

internal sealed class ListNode((Node Value, bool IsOptional)[] elements) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        frame.Budget.Charge(Costs.CelCosts.List);
        frame.Budget.Work(16 * elements.Length);
        var values = new CelValue[elements.Length];
        var count = 0;
        foreach (var (node, isOptional) in elements)
        {
            var value = node.Evaluate(frame);
            if (isOptional && !value.IsError)
            {
                if (!value.Is<CelOptional>(out var optional))
                    return CelValue.Fail($"cannot initialize optional list element from non-optional value {value}");
                if (!optional.HasValue) continue;
                value = optional.Value;
            }

            if (value.IsError) return value;
            values[count++] = value;
        }

        return new ArrayList(count == values.Length ? values : values[..count]);
    }
}

/// <summary>In Kubernetes, the last entry with a key wins, even if it is an optional one without a value.</summary>
/// <param name="type">The name of the type, if this creates an object.</param>
internal sealed class MapNode((Node Key, Node Value, bool IsOptional)[] entries, string? type = null) : Node
{
    public override CelValue Evaluate(Frame frame)
    {
        frame.Budget.Charge(type is null ? Costs.CelCosts.Map : Costs.CelCosts.Object);
        frame.Budget.Work(32 * entries.Length);
        var values = new Dictionary<CelValue, CelValue>(entries.Length);
        foreach (var (keyNode, valueNode, isOptional) in entries)
        {
            var key = keyNode.Evaluate(frame);
            if (key.IsError) return key;
            frame.Budget.Read(key);
            var value = valueNode.Evaluate(frame);
            if (isOptional && !value.IsError)
            {
                if (!value.Is<CelOptional>(out var optional))
                    return CelValue.Fail($"cannot initialize optional entry '{key}' from non-optional value {value}");
                if (!optional.HasValue && frame.Budget.IsKubernetes && DictionaryMap.IsKey(key)) values.Remove(key);
                if (!optional.HasValue) continue;
                value = optional.Value;
            }

            if (value.IsError) return value;
            if (DictionaryMap.Add(values, key, value, replaces: frame.Budget.IsKubernetes) is { } error) return error;
        }

        return type is null ? new DictionaryMap(values) : new CreatedObject(type, values);
    }
}
