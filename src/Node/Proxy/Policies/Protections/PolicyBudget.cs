using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Proxy.Policies.Protections;

/// <summary>Limits the work for the policies of one namespace, because the pods of all namespaces wait for it. Work may lead to no rule,
/// as with selectors that match nothing and policies that turn out too large. Once a limit is exceeded, everything is refused.</summary>
/// <param name="isLimited">If false, it is never exceeded.</param>
public sealed class PolicyBudget(bool isLimited = true)
{
    private const int MaxSteps = 3 * PolicyRules.MaxRulesPerNamespace;
    private const int MaxComparisons = 10_000_000;

    public static readonly Limit Size = new("network-policies-per-namespace", PolicyRules.MaxRulesPerNamespace, "rules")
    {
        IsForTenants = true,
        Amount = "50,000 rules; 150,000 ports and terms of selectors; 10 million comparisons with pods",
        Rule = "The NetworkPolicies of a namespace on one node. Further policies allow nothing, and get the event PolicyTooLarge. "
            + "If the terms of their own pod selectors exceed the limit, all pods of the namespace are isolated.",
        InKubernetes = "It depends on the network plugin.",
    };

    private long _steps;
    private long _comparisons;

    public bool IsExceeded => isLimited && (_steps > MaxSteps || _comparisons > MaxComparisons);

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
