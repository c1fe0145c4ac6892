using System.Collections.Frozen;
using MiniKube.Machinery.Api.Cel.Checking;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Libraries;
using MiniKube.Machinery.Api.Cel.Syntax;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Cel;

/// <summary>A variable that expressions can use.</summary>
public sealed record CelVariable(string Name, CelType Type);

/// <summary>How much the checker demands.</summary>
public enum CelTyping
{
    /// <summary>The elements of a list or a map have one type, as Kubernetes demands. Evaluation also follows Kubernetes where
    /// that differs from the specification of the language.</summary>
    Kubernetes,

    /// <summary>Elements can have different types, as the language allows.</summary>
    Mixed,

    /// <summary>Types are only found out by evaluation.</summary>
    Dynamic,
}

/// <summary>The functions and variables that expressions can use. Immutable and thread-safe; make each environment once.</summary>
public sealed class CelEnvironment
{
    private static readonly FrozenDictionary<string, Symbol> TypeNames = KubernetesLibraries.Types.GroupBy(t => t.Name)
        .ToFrozenDictionary(g => g.Key, Symbol (g) => new ConstantSymbol(g.Key, g.Last()) { Type = CelType.Type(g.Last()) });

    private readonly FrozenDictionary<string, CelOverload[]> _functions;
    private readonly Symbol[] _inputs;

    private CelEnvironment(FrozenDictionary<string, CelOverload[]> functions, IReadOnlyList<CelVariable> variables)
    {
        (_functions, Variables) = (functions, variables);
        _inputs = [.. variables.Select((v, i) => new InputVariable(v.Name, i, v.Type) { Type = v.Type })];
    }

    /// <summary>What Kubernetes offers to all expressions. It has no variables.</summary>
    public static CelEnvironment Kubernetes { get; } = new(FunctionsOf(KubernetesLibraries.Functions), []);

    /// <summary>In the order in which <see cref="CelProgram.Evaluate"/> takes their values.</summary>
    public IReadOnlyList<CelVariable> Variables { get; }

    /// <summary>How much the checker demands.</summary>
    internal CelTyping Typing { get; private init; }

    /// <summary>Finds the types of which expressions can create objects.</summary>
    internal Func<string, CelType?>? Created { get; private init; }

    internal bool HasBind { get; private init; }

    /// <summary>The same environment with more variables.</summary>
    public CelEnvironment With(params IEnumerable<CelVariable> variables) =>
        new(_functions, [.. Variables, .. variables]) { Typing = Typing, Created = Created, HasBind = HasBind };

    /// <summary>The same environment with more functions.</summary>
    public CelEnvironment With(IEnumerable<CelOverload> functions) =>
        new(FunctionsOf(_functions.Values.SelectMany(f => f).Concat(functions)), Variables)
        {
            Typing = Typing,
            Created = Created,
            HasBind = HasBind,
        };

    public CelEnvironment With(CelTyping typing) => new(_functions, Variables) { Typing = typing, Created = Created, HasBind = HasBind };

    /// <summary>The same environment with objects that expressions can create: <c>Name{field: value}</c>.</summary>
    /// <param name="types">Returns null for a name that is not known.</param>
    public CelEnvironment WithObjects(Func<string, CelType?> types) =>
        new(_functions, Variables) { Typing = Typing, Created = types, HasBind = HasBind };

    /// <summary>The same environment with <c>cel.bind</c>, which Kubernetes offers only to device selectors.</summary>
    internal CelEnvironment WithBind() => new(_functions, Variables) { Typing = Typing, Created = Created, HasBind = true };

    /// <summary>Makes a program of the expression, or says what is wrong with it.</summary>
    /// <param name="patterns">Shared by the expressions that are written with one request.</param>
    public CelCompilation Compile(string text, PatternSet? patterns = null)
    {
        var compilation = new CelCompilation(text);
        if (text.Length > CelLimits.ExpressionLength)
            return compilation.Fail($"expression code point size exceeds limit: size: {text.Length}, limit {CelLimits.ExpressionLength}");
        var expression = Parser.Parse(text, compilation.Report);
        if (expression is null || compilation.Issues.Count > 0) return compilation;
        patterns ??= new PatternSet();
        var checker = new Checker(this, text.Length, patterns, compilation.Report);
        var type = checker.Check(expression);
        if (compilation.Issues.Count > 0) return compilation;
        var cost = CostEstimator.Estimate(expression, (Find("self") as InputVariable)?.Type);
        compilation.Program = new CelProgram(text, type, Planner.Plan(expression), checker.Slots, cost, patterns)
        {
            IsKubernetes = Typing == CelTyping.Kubernetes,
        };
        return compilation;
    }

    internal Symbol? Find(string name) => Array.FindLast(_inputs, v => v.Name == name) ?? TypeNames.GetValueOrDefault(name);

    internal IReadOnlyList<CelOverload>? FindFunction(string name) => _functions.GetValueOrDefault(name);

    private static FrozenDictionary<string, CelOverload[]> FunctionsOf(IEnumerable<CelOverload> overloads) =>
        overloads.GroupBy(o => o.Function).ToFrozenDictionary(g => g.Key, g => g.ToArray(), StringComparer.Ordinal);
}
