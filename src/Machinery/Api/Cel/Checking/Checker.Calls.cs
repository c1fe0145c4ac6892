using MiniKube.Machinery.Api.Cel.Syntax;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Cel.Checking;

/// <content>Calls and macros.</content>
internal sealed partial class Checker
{
    private const int MostShownArguments = 10;

    private CelType TypeOf(CallExpression call)
    {
        if (call.Function is "_&&_" or "_||_") return TypeOfLogic(call);
        var wasFormat = _isFormat;
        _isFormat |= call.Function == "format";
        var types = call.Arguments.Select(TypeOf).ToList();
        _isFormat = wasFormat;
        var overloads = Candidates(call);
        if (overloads is null)
        {
            if (call.Target is not null) TypeOf(call.Target);
            return Fail(call.Offset, Undeclared(call.Function));
        }

        var isMethod = call.Target is not null && !call.IsQualified;
        if (isMethod) types.Insert(0, TypeOf(call.Target!));
        CelType? result = null;
        var chosen = new List<CelOverload>();
        foreach (var overload in overloads)
        {
            if (overload.IsMethod != isMethod || Apply(overload, types) is not { } type) continue;
            chosen.Add(overload);
            result = result is null || result.Matches(type) ? type : CelType.Dyn;
        }

        call.Overloads = chosen;
        if (environment.Typing == CelTyping.Kubernetes && IsMalformed(call))
            Fail(call.Arguments[^1].Offset, $"invalid {call.Function} argument");
        return result ?? Fail(call.Offset, NoOverload(call.Function, types, isMethod));
    }

    /// <summary>A literal that would fail at every evaluation.</summary>
    private bool IsMalformed(CallExpression call)
    {
        if (call.Arguments is not [.., LiteralExpression { Value: { Kind: CelKind.String } literal }]) return false;
        return call.Function switch
        {
            "duration" => !GoDuration.TryParseNanoseconds(literal.AsString, out _),
            "timestamp" => !CelTimestamp.TryParse(literal.AsString, out _),
            "matches" => patterns.Complaint(literal.AsString) is not null,
            _ => false,
        };
    }

    /// <summary>The overloads of the function that the call names; null where there is no such function.</summary>
    private IReadOnlyList<CelOverload>? Candidates(CallExpression call)
    {
        if (call.Target is not null && QualifiedName(call.Target) is { } name
            && environment.FindFunction($"{name}.{call.Function}") is { } qualified)
        {
            call.IsQualified = true;
            return qualified;
        }

        return environment.FindFunction(call.Function.TrimStart('.'));
    }

    /// <summary>The type that the overload returns; null where the arguments do not fit.</summary>
    private CelType? Apply(CelOverload overload, List<CelType> arguments)
    {
        if (!overload.IsGeneric) return _types.Fit(arguments, overload.Parameters) ? overload.Result : null;
        var variables = new Dictionary<CelType, CelType>(ReferenceEqualityComparer.Instance);
        var parameters = overload.Parameters.Select(p => TypeInference.Instantiate(p, variables)).ToList();
        return _types.Fit(arguments, parameters) ? _types.Resolve(TypeInference.Instantiate(overload.Result, variables)) : null;
    }

    private CelType TypeOfLogic(CallExpression call)
    {
        foreach (var argument in call.Arguments) Demand(argument, CelType.Bool);
        return CelType.Bool;
    }

    private void Demand(Expression expression, CelType expected)
    {
        var type = TypeOf(expression);
        if (!_types.Fits(type, expected)) Mismatch(expression, expected, type);
    }

    private string NoOverload(string function, List<CelType> arguments, bool isMethod)
    {
        var types = arguments.Take(MostShownArguments).Select(t => _types.Resolve(t, isFinal: true).ToString()).ToList();
        var target = isMethod ? types[0] + "." : "";
        return $"found no matching overload for '{function}' applied to '{target}({string.Join(", ", types.Skip(isMethod ? 1 : 0))})'";
    }

    private CelType TypeOf(LoopExpression loop)
    {
        var (first, second, element) = VariablesOf(loop);
        Enter(loop.First, first);
        if (loop.Second is not null) Enter(loop.Second, second);
        var condition = loop.Filter is null ? CelType.Bool : TypeOf(loop.Filter);
        CelType result;
        if (loop.Kind is LoopKind.All or LoopKind.Exists or LoopKind.ExistsOne)
        {
            Demand(loop.Body, CelType.Bool);
            result = CelType.Bool;
        }
        else
        {
            var body = TypeOf(loop.Body);
            result = loop.Kind switch
            {
                LoopKind.Map => CelType.Map(first, body),
                LoopKind.MapEntry => EntriesOf(loop, body),
                LoopKind.SortBy => CelType.List(element),
                _ => CelType.List(body),
            };
        }

        if (!_types.Fits(condition, CelType.Bool)) result = Fail(loop.Offset, NoOverload("_?_:_", [condition, result, result], false));
        Leave(loop.Second is null ? 1 : 2);
        return result;
    }

    private CelType EntriesOf(LoopExpression loop, CelType body)
    {
        var entries = CelType.Map(TypeInference.NewVariable(), TypeInference.NewVariable());
        return _types.Fits(body, entries) ? _types.Resolve(entries) : Mismatch(loop.Body, entries, body);
    }

    /// <summary>The types of a macro's variables, and of the elements it loops over.</summary>
    private (CelType First, CelType Second, CelType Element) VariablesOf(LoopExpression loop)
    {
        var range = _types.Resolve(TypeOf(loop.Range));
        switch (range.Kind)
        {
            case CelKind.List:
                var element = range.Parameters[0];
                return loop.Second is null ? (element, element, element) : (CelType.Int, element, element);
            case CelKind.Map:
                return (range.Parameters[0], range.Parameters[1], range.Parameters[0]);
            case CelKind.Parameter or CelKind.Dyn or CelKind.Error:
                _types.Fits(CelType.Dyn, range);
                return (CelType.Dyn, CelType.Dyn, CelType.Dyn);
            default:
                var error = Fail(loop.Range.Offset,
                    $"expression of type '{range}' cannot be range of a comprehension (must be list, map, or dynamic)");
                return (error, error, error);
        }
    }

    private CelType TypeOf(OptionalMapExpression map)
    {
        var optional = CelType.Optional(TypeInference.NewVariable());
        var target = TypeOf(map.Target);
        if (!_types.Fits(target, optional)) return Fail(map.Offset, NoOverload("hasValue", [target], true));
        Enter(map.Variable, _types.Resolve(optional).Parameters[0]);
        var body = TypeOf(map.Body);
        Leave(1);
        if (!map.IsFlat) return CelType.Optional(body);
        return _types.Fits(body, CelType.Optional(TypeInference.NewVariable()))
            ? _types.Resolve(body)
            : Fail(map.Offset, NoOverload("_?_:_", [CelType.Bool, body, CelType.Optional(CelType.Dyn)], false));
    }

    private CelType TypeOf(BindExpression bind)
    {
        if (!environment.HasBind) return Fail(bind.Offset, Undeclared("cel"));
        Enter(bind.Variable, _types.Resolve(TypeOf(bind.Value)));
        var body = TypeOf(bind.Body);
        Leave(1);
        return body;
    }

    private void Enter(LocalVariable variable, CelType type)
    {
        variable.Type = type;
        variable.Slot = _scope.Count;
        _scope.Add(variable);
        Slots = Math.Max(Slots, _scope.Count);
    }

    private void Leave(int variables) => _scope.RemoveRange(_scope.Count - variables, variables);
}
