using MiniKube.Machinery.Api.Cel.Syntax;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Cel.Checking;

/// <summary>Finds out what each name and call of an expression refers to, and which types there are.</summary>
/// <param name="length">The characters of the expression.</param>
internal sealed partial class Checker(CelEnvironment environment, int length, PatternSet patterns, Action<int, string> report)
{
    private readonly TypeInference _types = new(CelLimits.InferenceSteps(length));
    private readonly List<LocalVariable> _scope = [];

    /// <summary>The arguments of <c>format</c> may be of different types.</summary>
    private bool _isFormat;

    /// <summary>The most variables of macros that are in scope at once.</summary>
    public int Slots { get; private set; }

    /// <summary>Returns the type of the expression.</summary>
    public CelType Check(Expression expression)
    {
        TypeOf(expression);
        return _types.Resolve(expression.Type, isFinal: true);
    }

    private CelType TypeOf(Expression expression) => expression.Type = expression switch
    {
        LiteralExpression literal => TypeOf(literal),
        NameExpression name => TypeOf(name),
        SelectExpression select => TypeOf(select),
        CallExpression call => TypeOf(call),
        ListExpression list => TypeOf(list),
        MapExpression map => TypeOf(map),
        LoopExpression loop => TypeOf(loop),
        BindExpression bind => TypeOf(bind),
        OptionalMapExpression map => TypeOf(map),
        ObjectExpression created => TypeOf(created),
        _ => CelType.Dyn,
    };

    private CelType TypeOf(LiteralExpression literal) => environment.Typing == CelTyping.Dynamic ? CelType.Dyn : literal.Value.Kind switch
    {
        CelKind.Null => CelType.Null,
        CelKind.Bool => CelType.Bool,
        CelKind.Int => CelType.Int,
        CelKind.Uint => CelType.Uint,
        CelKind.Double => CelType.Double,
        CelKind.Bytes => CelType.Bytes,
        _ => CelType.String,
    };

    private CelType TypeOf(NameExpression name)
    {
        name.Symbol = Find(name.Name);
        return name.Symbol?.Type ?? Fail(name.Offset, Undeclared(name.Name));
    }

    private Symbol? Find(string name)
    {
        if (name.StartsWith('.')) return environment.Find(name[1..]);
        return _scope.FindLast(v => v.Name == name) ?? environment.Find(name);
    }

    private CelType TypeOf(SelectExpression select)
    {
        // Names can contain dots: a.b.c may be one variable, or the field of another.
        if (select.Mode == SelectMode.Value && QualifiedName(select) is { } name && environment.Find(name) is { } symbol)
        {
            select.Symbol = symbol;
            return symbol.Type;
        }

        var operand = _types.Resolve(TypeOf(select.Operand));
        var target = operand.IsOptional ? operand.Parameters[0] : operand;
        var field = FieldType(select, target);
        if (select.Mode == SelectMode.Presence) return CelType.Bool;
        return operand.IsOptional || select.Mode == SelectMode.Optional ? CelType.Optional(field) : field;
    }

    private CelType FieldType(SelectExpression select, CelType target)
    {
        if (target.Kind == CelKind.Map) return target.Parameters[1];
        if (target.Fields is { } fields) return fields(select.Field) ?? Fail(select.Offset, $"undefined field '{select.Field}'");
        if (target.Kind == CelKind.Parameter) _types.Fits(CelType.Dyn, target);
        else if (!target.IsDynamic) return Fail(select.Offset, $"type '{target}' does not support field selection");
        return CelType.Dyn;
    }

    /// <summary>Null where the expression is something else than names with dots, or begins with the variable of a macro.</summary>
    private string? QualifiedName(Expression expression)
    {
        var parts = new Stack<string>();
        while (expression is SelectExpression { Mode: SelectMode.Value } select)
        {
            parts.Push(select.Field);
            expression = select.Operand;
        }

        if (expression is not NameExpression name || _scope.Exists(v => v.Name == name.Name)) return null;
        return string.Join('.', parts.Prepend(name.Name.TrimStart('.')));
    }

    private CelType TypeOf(ListExpression list)
    {
        CelType? common = null;
        foreach (var element in list.Elements) common = Join(element.Value, common, Unwrap(element.Value, element.IsOptional));
        return CelType.List(common ?? TypeInference.NewVariable());
    }

    private CelType TypeOf(MapExpression map)
    {
        CelType? keys = null, values = null;
        foreach (var entry in map.Entries)
        {
            keys = Join(entry.Key, keys, TypeOf(entry.Key));
            values = Join(entry.Value, values, Unwrap(entry.Value, entry.IsOptional));
        }

        return CelType.Map(keys ?? TypeInference.NewVariable(), values ?? TypeInference.NewVariable());
    }

    private CelType TypeOf(ObjectExpression created)
    {
        var type = environment.Created?.Invoke(created.Name) ?? Fail(created.Offset, Undeclared(created.Name));
        foreach (var (offset, name, element) in created.Fields)
        {
            var value = Unwrap(element.Value, element.IsOptional);
            if (type.Fields is null) continue;
            if (type.Fields(name) is not { } field) Fail(offset, $"undefined field '{name}'");
            else if (!_types.Fits(field, value)) Mismatch(element.Value, field, value);
        }

        return type;
    }

    /// <summary>The type of an element, which is inside of an optional where the element begins with a question mark.</summary>
    private CelType Unwrap(Expression element, bool isOptional)
    {
        var type = TypeOf(element);
        if (!isOptional) return type;
        type = _types.Resolve(type);
        if (type.IsOptional) return type.Parameters[0];
        return type.IsDynamic ? type : Mismatch(element, CelType.Optional(type), type);
    }

    private CelType Join(Expression element, CelType? common, CelType type)
    {
        if (common is null) return type;
        if (_types.Fits(common, type)) return _types.MoreGeneral(common, type);
        return environment.Typing != CelTyping.Kubernetes || _isFormat ? CelType.Dyn : Mismatch(element, common, type);
    }

    private CelType Mismatch(Expression expression, CelType expected, CelType found) =>
        Fail(expression.Offset, $"expected type '{_types.Resolve(expected, true)}' but found '{_types.Resolve(found, true)}'");

    private CelType Fail(int offset, string message)
    {
        report(offset, message);
        return CelType.Error;
    }

    private static string Undeclared(string name) => $"undeclared reference to '{name}' (in container '')";
}
