namespace MiniKube.Machinery.Api.Cel.Checking;

/// <summary>Finds types for the type variables of one expression. Everything fits what is dynamic; of two types that fit each other, the
/// more general one holds.</summary>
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
        if (types.Count == others.Count && FitEach(types, others)) return true;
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
    public CelType Resolve(CelType type, bool isFinal = false)
    {
        if (++_steps > mostSteps) return CelType.Dyn;
        if (type.Kind == CelKind.Parameter)
            return _bindings.TryGetValue(type, out var bound) ? Resolve(bound, isFinal) : isFinal ? CelType.Dyn : type;
        if (type.Parameters.Count == 0) return type;
        var parameters = new CelType[type.Parameters.Count];
        var isChanged = false;
        for (var i = 0; i < parameters.Length; i++)
        {
            parameters[i] = Resolve(type.Parameters[i], isFinal);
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
    public CelType MoreGeneral(CelType a, CelType b) => IsAtLeastAsGeneral(a, b) ? a : b;

    private bool FitEach(IReadOnlyList<CelType> types, IReadOnlyList<CelType> others)
    {
        for (var i = 0; i < types.Count; i++)
        {
            if (!FitOne(types[i], others[i])) return false;
        }

        return true;
    }

    private bool FitOne(CelType a, CelType b)
    {
        if (ReferenceEquals(a, b) || ++_steps > mostSteps) return true;
        if (b.Kind == CelKind.Parameter) return Bind(b, a);
        if (a.Kind == CelKind.Parameter) return Bind(a, b);
        if (a.IsDynamic || b.IsDynamic) return true;
        if (a.Kind == CelKind.Null || b.Kind == CelKind.Null) return a.Kind == b.Kind || IsNullable(a) || IsNullable(b);
        if (a.Kind == CelKind.Type) return b.Kind == CelKind.Type;
        return a.Kind == b.Kind && a.Name == b.Name && a.Parameters.Count == b.Parameters.Count && FitEach(a.Parameters, b.Parameters);
    }

    private static bool IsNullable(CelType type) => type.Kind is CelKind.Object or CelKind.Timestamp or CelKind.Duration;

    private bool Bind(CelType variable, CelType type)
    {
        if (_bindings.TryGetValue(variable, out var bound))
        {
            if (ReferenceEquals(bound, type)) return true;
            if (!FitOne(type, bound)) return false;
            type = MoreGeneral(type, bound);
            if (ReferenceEquals(type, bound) || Contains(type, variable)) return true;
        }
        else if (Contains(type, variable))
        {
            // The same variable is a match; a type that contains itself is not.
            return type.Kind == CelKind.Parameter;
        }

        _changes.Push((variable, bound));
        _bindings[variable] = type;
        return true;
    }

    private bool Contains(CelType type, CelType variable)
    {
        if (ReferenceEquals(type, variable)) return true;
        if (++_steps > mostSteps) return false;
        if (type.Kind == CelKind.Parameter) return _bindings.TryGetValue(type, out var bound) && Contains(bound, variable);
        foreach (var parameter in type.Parameters)
        {
            if (Contains(parameter, variable)) return true;
        }

        return false;
    }

    private bool IsAtLeastAsGeneral(CelType a, CelType b)
    {
        if (a.Kind is CelKind.Dyn or CelKind.Parameter || ++_steps > mostSteps) return true;
        if (b.Kind is CelKind.Dyn or CelKind.Parameter || a.Kind != b.Kind || a.Name != b.Name) return false;
        if (a.Kind == CelKind.Type) return true;
        if (a.Parameters.Count != b.Parameters.Count) return false;
        for (var i = 0; i < a.Parameters.Count; i++)
        {
            if (!IsAtLeastAsGeneral(a.Parameters[i], b.Parameters[i])) return false;
        }

        return true;
    }
}
