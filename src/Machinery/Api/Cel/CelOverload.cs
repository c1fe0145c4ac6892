using System.Diagnostics;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Machinery.Api.Cel;

/// <summary>What a function does. It is never given an error, and returns one by <see cref="CelValue.Fail"/>.</summary>
public delegate CelValue CelBody(CelCall call);

/// <summary>One signature of a function, and what it does with arguments of these types.</summary>
/// <param name="Function">Contains a dot where the function belongs to a name: <c>optional.of</c>.</param>
/// <param name="IsMethod">The first argument stands before a dot.</param>
public sealed record CelOverload(string Function, bool IsMethod, CelType Result, IReadOnlyList<CelType> Parameters, CelBody Body)
{
    /// <summary>Null for a cost of 1.</summary>
    public CelCostModel? Cost { get; init; }

    internal ChargeKind Charged { get; init; }

    /// <summary>False where Kubernetes estimates a cost of 1 whatever the arguments are. An evaluation counts the real cost.</summary>
    internal bool IsEstimated { get; init; } = true;

    /// <summary>How many of the arguments decide between the overloads. The function itself has to look at the types of the
    /// others.</summary>
    internal int Decisive { get; init; } = int.MaxValue;

    /// <summary>Whether the signature has type parameters.</summary>
    internal bool IsGeneric { get; } = Parameters.Append(Result).Any(HasParameter);

    public static CelOverload Method(string name, CelType target, IEnumerable<CelType> parameters, CelType result, CelBody body) =>
        new(name, true, result, [target, .. parameters], body);

    public static CelOverload Global(string name, IEnumerable<CelType> parameters, CelType result, CelBody body) =>
        new(name, false, result, [.. parameters], body);

    /// <summary>The body of a function that does not evaluate all its arguments. <see cref="Planner"/> has a node for it.</summary>
    internal static CelValue ShortCircuits(CelCall _) => throw new UnreachableException();

    /// <summary>Whether the function can be called with these values. What is inside of lists and maps is not looked at.</summary>
    internal bool Accepts(ReadOnlySpan<CelValue> arguments)
    {
        if (arguments.Length != Parameters.Count) return false;
        for (var i = 0; i < Math.Min(arguments.Length, Decisive); i++)
        {
            var parameter = Parameters[i];
            if (parameter.Kind is CelKind.Dyn or CelKind.Parameter) continue;
            if (parameter.Kind != arguments[i].Kind) return false;
            if (parameter.Kind == CelKind.Object && (arguments[i].AsObject as CelObject)?.Type.Name != parameter.Name) return false;
        }

        return true;
    }

    private static bool HasParameter(CelType type) => type.Kind == CelKind.Parameter || type.Parameters.Any(HasParameter);
}

/// <summary>The arguments of a call.</summary>
public readonly ref struct CelCall
{
    private readonly ReadOnlySpan<CelValue> _arguments;

    internal CelCall(ReadOnlySpan<CelValue> arguments, CelBudget budget)
    {
        _arguments = arguments;
        Budget = budget;
    }

    /// <summary>Functions that create or compare much more than they are given count it here.</summary>
    public CelBudget Budget { get; }

    public int Count => _arguments.Length;

    public ref readonly CelValue this[int index] => ref _arguments[index];

    public bool AreEqual(in CelValue a, in CelValue b) => Equality.AreEqual(a, b, Budget);
}
