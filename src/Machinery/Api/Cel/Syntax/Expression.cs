namespace MiniKube.Machinery.Api.Cel.Syntax;

/// <summary>A node of the syntax tree. The parser makes it; the checker adds types, and what names and calls refer to.</summary>
/// <param name="Offset">Where errors about the node are shown.</param>
internal closed record Expression(int Offset)
{
    /// <summary>How many levels there are, this one included.</summary>
    public int Depth { get; init; } = 1;

    public CelType Type { get; set; } = CelType.Dyn;
}

internal sealed record LiteralExpression(int Offset, CelValue Value) : Expression(Offset);

/// <param name="Name">Begins with a dot where it is to be found outside of all scopes.</param>
internal sealed record NameExpression(int Offset, string Name) : Expression(Offset)
{
    /// <summary>What the name stands for, once checked.</summary>
    public Symbol? Symbol { get; set; }
}

internal enum SelectMode
{
    /// <summary><c>a.b</c></summary>
    Value,

    /// <summary><c>has(a.b)</c></summary>
    Presence,

    /// <summary><c>a.?b</c></summary>
    Optional,
}

internal sealed record SelectExpression(int Offset, Expression Operand, string Field, SelectMode Mode) : Expression(Offset)
{
    /// <summary>What the whole chain of names stands for; null where it selects a field.</summary>
    public Symbol? Symbol { get; set; }
}

/// <summary>A call of a function or an operator. Chains of <c>&amp;&amp;</c> and <c>||</c> are one call.</summary>
/// <param name="Target">What is before the dot of a method.</param>
internal sealed record CallExpression(int Offset, string Function, Expression? Target, IReadOnlyList<Expression> Arguments)
    : Expression(Offset)
{
    /// <summary>The overloads that the types leave open, once checked.</summary>
    public IReadOnlyList<CelOverload> Overloads { get; set; } = [];

    /// <summary>The target is part of the function's name, as in <c>optional.of(x)</c>.</summary>
    public bool IsQualified { get; set; }

    /// <summary>What the function is given: the target, if it is one, and the arguments.</summary>
    public IReadOnlyList<Expression> Operands => Target is null || IsQualified ? Arguments : [Target, .. Arguments];
}

/// <param name="IsOptional">The element is left out where its value is missing: <c>[?a.?b]</c>.</param>
internal sealed record Element(Expression Value, bool IsOptional);

internal sealed record ListExpression(int Offset, IReadOnlyList<Element> Elements) : Expression(Offset);

internal sealed record Entry(Expression Key, Expression Value, bool IsOptional);

internal sealed record MapExpression(int Offset, IReadOnlyList<Entry> Entries) : Expression(Offset);

/// <summary>An object of a named type: <c>Object{field: value}</c>.</summary>
internal sealed record ObjectExpression(int Offset, string Name, IReadOnlyList<(int Offset, string Name, Element Value)> Fields)
    : Expression(Offset);

/// <summary>A macro that evaluates expressions for each element of a list, or each key of a map.</summary>
/// <param name="Second">The second variable, where the macro has two.</param>
/// <param name="Filter">Leaves out elements.</param>
/// <param name="Body">The predicate, or what becomes of an element.</param>
internal sealed record LoopExpression(
    int Offset, LoopKind Kind, Expression Range, LocalVariable First, LocalVariable? Second, Expression? Filter, Expression Body)
    : Expression(Offset);

internal enum LoopKind
{
    All,
    Exists,
    ExistsOne,

    /// <summary><c>map</c>, <c>filter</c> and <c>transformList</c>.</summary>
    List,

    /// <summary><c>transformMap</c>: the body is a value for the key.</summary>
    Map,

    /// <summary><c>transformMapEntry</c>: the body is a map, whose entries are added.</summary>
    MapEntry,

    /// <summary><c>sortBy</c>: the body is the key by which the elements are sorted.</summary>
    SortBy,
}

/// <summary><c>optMap</c> and <c>optFlatMap</c>: evaluates the body where the optional target has a value.</summary>
/// <param name="IsFlat">The body itself is optional.</param>
internal sealed record OptionalMapExpression(int Offset, Expression Target, LocalVariable Variable, Expression Body, bool IsFlat)
    : Expression(Offset);

/// <summary><c>cel.bind(variable, value, body)</c></summary>
internal sealed record BindExpression(int Offset, LocalVariable Variable, Expression Value, Expression Body) : Expression(Offset);
