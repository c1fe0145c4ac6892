namespace MiniKube.Machinery.Api.Cel.Checking;

/// <summary>Finds types for the type variables of one expression. Everything fits what is dynamic; of two types that fit each other, the
/// more general one holds.
/// <para>A type is limited when it is constructed, but binding one of its variables extends it afterwards. So every function that follows
/// bindings calls <see cref="TryStep"/>.</para></summary>
internal sealed class TypeInference(int mostSteps)
{
    private readonly Dictionary<CelType, CelType> _bindings = new(ReferenceEqualityComparer.Instance);
    private readonly Stack<(CelType Variable, CelType? Before)> _changes = new();
    private int _steps;

    /// <summary>A type that is not known yet, such as that of an empty list's elements.</summary>
    public static CelType NewVariable() => CelType.Parameter("_var");

    /// <summary>Whether each type fits the one beside it. Variables are bound only if all do.</summary>
    public bool Fit(IReadOnlyList<CelType> types, IReadOnlyList<CelType> others)
    {
        _changes.Clear();
        if (types.Count == others.Count && FitEach(types, others, depth: 0)) return true;
        while (_changes.TryPop(out var change))
        {
            if (change.Before is null) _bindings.Remove(change.Variable);
            else _bindings[change.Variable] = change.Before;
        }

        return false;
    }

    public bool Fits(CelType type, CelType other) => Fit([type], [other]);

    /// <summary>The type with everything that is known about its variables.</summary>
    /// <param name="isFinal">What is still unknown is dynamic.</param>
    public CelType Resolve(CelType type, bool isFinal = false) => Resolve(type, isFinal, depth: 0);

    private CelType Resolve(CelType type, bool isFinal, int depth)
    {
        if (!TryStep(depth)) return CelType.Dyn;
        if (type.Kind == CelKind.Parameter)
            return _bindings.TryGetValue(type, out var bound) ? Resolve(bound, isFinal, depth + 1) : isFinal ? CelType.Dyn : type;
        if (type.Parameters.Count == 0) return type;
        var parameters = new CelType[type.Parameters.Count];
        var isChanged = false;
        for (var i = 0; i < parameters.Length; i++)
        {
            parameters[i] = Resolve(type.Parameters[i], isFinal, depth + 1);
            isChanged |= !ReferenceEquals(parameters[i], type.Parameters[i]);
        }

        return isChanged ? type.With(parameters) : type;
    }

    /// <summary>A signature's types with fresh variables for its parameters.</summary>
    public static CelType Instantiate(CelType type, Dictionary<CelType, CelType> variables)
    {
        if (type.Kind == CelKind.Parameter)
        {
            if (!variables.TryGetValue(type, out var variable)) variables[type] = variable = NewVariable();
            return variable;
        }

        return type.Parameters.Count == 0 ? type : type.With([.. type.Parameters.Select(p => Instantiate(p, variables))]);
    }

    /// <summary>The type that holds for values of both, which fit each other.</summary>
    public CelType MoreGeneral(CelType a, CelType b) => IsAtLeastAsGeneral(a, b, depth: 0) ? a : b;

    /// <summary>Exceeding the depth uses up all steps: a search that was cut short can miss a cycle, which must not be followed
    /// later.</summary>
    private bool TryStep(int depth)
    {
        if (depth > CelLimits.InferenceDepth) _steps = mostSteps;
        return ++_steps <= mostSteps;
    }

    private bool FitEach(IReadOnlyList<CelType> types, IReadOnlyList<CelType> others, int depth)
    {
        for (var i = 0; i < types.Count; i++)
        {
            if (!FitOne(types[i], others[i], depth)) return false;
        }

        return true;
    }

    private bool FitOne(CelType a, CelType b, int depth)
    {
        if (ReferenceEquals(a, b) || !TryStep(depth)) return true;
        if (b.Kind == CelKind.Parameter) return Bind(b, a, depth + 1);
        if (a.Kind == CelKind.Parameter) return Bind(a, b, depth + 1);
        if (a.IsDynamic || b.IsDynamic) return true;
        if (a.Kind == CelKind.Null || b.Kind == CelKind.Null) return a.Kind == b.Kind || IsNullable(a) || IsNullable(b);
        if (a.Kind == CelKind.Type) return b.Kind == CelKind.Type;
        return a.Kind == b.Kind && a.Name == b.Name && a.Parameters.Count == b.Parameters.Count
            && FitEach(a.Parameters, b.Parameters, depth + 1);
    }

    private static bool IsNullable(CelType type) => type.Kind is CelKind.Object or CelKind.Timestamp or CelKind.Duration;

    private bool Bind(CelType variable, CelType type, int depth)
    {
        if (_bindings.TryGetValue(variable, out var bound))
        {
            if (ReferenceEquals(bound, type)) return true;
            if (!FitOne(type, bound, depth)) return false;
            if (!IsAtLeastAsGeneral(type, bound, depth)) return true;
            if (Contains(type, variable, depth)) return true;
        }
        else if (Contains(type, variable, depth))
        {
            // The same variable is a match; a type that contains itself is not.
            return type.Kind == CelKind.Parameter;
        }

        _changes.Push((variable, bound));
        _bindings[variable] = type;
        return true;
    }

    private bool Contains(CelType type, CelType variable, int depth)
    {
        if (ReferenceEquals(type, variable)) return true;
        if (!TryStep(depth)) return false;
        if (type.Kind == CelKind.Parameter) return _bindings.TryGetValue(type, out var bound) && Contains(bound, variable, depth + 1);
        foreach (var parameter in type.Parameters)
        {
            if (Contains(parameter, variable, depth + 1)) return true;
        }

        return false;
    }

    private bool IsAtLeastAsGeneral(CelType a, CelType b, int depth)
    {
        if (a.Kind is CelKind.Dyn or CelKind.Parameter || !TryStep(depth)) return true;
        if (b.Kind is CelKind.Dyn or CelKind.Parameter || a.Kind != b.Kind || a.Name != b.Name) return false;
        if (a.Kind == CelKind.Type) return true;
        if (a.Parameters.Count != b.Parameters.Count) return false;
        for (var i = 0; i < a.Parameters.Count; i++)
        {
            if (!IsAtLeastAsGeneral(a.Parameters[i], b.Parameters[i], depth + 1)) return false;
        }

        return true;
    }
}
