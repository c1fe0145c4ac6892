namespace MiniKube.Node.Proxy.Policies;

/// <summary>Limits the work for the policies of one namespace, because the pods of all namespaces wait for it. Work may lead to no rule,
/// as with selectors that match nothing and policies that turn out too large. Once a limit is exceeded, everything is refused.</summary>
public sealed class PolicyBudget
{
    private const int MaxSteps = 3 * PolicyRules.MaxRulesPerNamespace;
    private const int MaxComparisons = 10_000_000;

    private long _steps;
    private long _comparisons;

    public bool IsExceeded => _steps > MaxSteps || _comparisons > MaxComparisons;

    /// <summary>Counts rules, ports and the terms of selectors. False if the budget is exceeded.</summary>
    public bool Spend(int steps)
    {
        _steps += steps;
        return !IsExceeded;
    }

    /// <summary>Counts the comparison of some terms with each of some objects. False if the budget is exceeded.</summary>
    public bool Compare(int terms, int objects)
    {
        _comparisons += (long)terms * objects;
        return !IsExceeded;
    }
}
