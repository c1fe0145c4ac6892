using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Node.Proxy.Services;

/// <summary>The chains one table should hold, each with its rules in order.</summary>
public sealed class TableRules
{
    private readonly Dictionary<string, List<string>> _chains = new(StringComparer.Ordinal);

    public IEnumerable<KeyValuePair<string, List<string>>> Chains => _chains;

    /// <summary>The rules of a chain; null where the chain is not wanted.</summary>
    public IReadOnlyList<string>? this[string chain] => _chains.GetValueOrDefault(chain);

    /// <summary>The number of rules in all chains.</summary>
    public int Count { get; private set; }

    /// <summary>Makes sure the chain exists, even without rules.</summary>
    public void Declare(string chain)
    {
        if (!_chains.ContainsKey(chain)) _chains[chain] = [];
    }

    public void Add(string chain, Rule rule)
    {
        Declare(chain);
        _chains[chain].Add(rule.ToString());
        Count++;
    }

    /// <summary>Adds a rule before all others of its chain.</summary>
    public void Prepend(string chain, Rule rule)
    {
        Declare(chain);
        _chains[chain].Insert(0, rule.ToString());
        Count++;
    }

    /// <summary>Adds the chains of another table. Where this one has the chain too, the rules are appended.</summary>
    public void Add(TableRules others)
    {
        foreach (var (chain, rules) in others._chains)
        {
            Declare(chain);
            _chains[chain].AddRange(rules);
        }
        Count += others.Count;
    }
}

/// <summary>
/// A rule in one of the kernel's own chains that leads into one of ours. It is inserted where it is missing and never moved.
/// </summary>
public sealed record Jump(string Table, string Chain, string Rule, bool Append = false);

/// <summary>The chains and jumps of this program that the node's tables should hold, next to those of others.</summary>
public sealed class RuleSet
{
    /// <summary>A chain with one rule in every table. When the rule is gone, somebody has flushed the table.</summary>
    public const string Canary = "KUBE-PROXY-CANARY";

    /// <summary>Creates a rule set that contains only the canary chains, or nothing.</summary>
    public RuleSet(IpFamily family, bool withCanaries = true)
    {
        Family = family;
        if (!withCanaries) return;
        foreach (var table in (TableRules[])[Nat, Filter, Mangle, Raw]) table.Add(Canary, new Rule { Target = "RETURN" });
    }

    /// <summary>A rule set without chains. Applying it removes all rules of the proxy.</summary>
    public static RuleSet Empty => new(IpFamily.V4, withCanaries: false);

    public IpFamily Family { get; }

    /// <summary>The target that tells a client that nobody listens.</summary>
    public string Reject => $"REJECT --reject-with {(Family == IpFamily.V4 ? "icmp" : "icmp6")}-port-unreachable";

    public TableRules Nat { get; } = new();

    public TableRules Filter { get; } = new();

    public TableRules Mangle { get; } = new();

    public TableRules Raw { get; } = new();

    public List<Jump> Jumps { get; } = [];

    public TableRules Table(string name) => name switch { "nat" => Nat, "mangle" => Mangle, "raw" => Raw, _ => Filter };

    /// <summary>True for chains that this program creates, and may therefore rewrite and remove.</summary>
    public static bool Owns(string chain) => Prefixes.Any(p => chain.StartsWith(p, StringComparison.Ordinal)) || Named.Contains(chain);

    private static readonly string[] Prefixes =
        ["KUBE-SVC-", "KUBE-SVL-", "KUBE-SEP-", "KUBE-EXT-", "KUBE-FW-", "MK-NETPOL", "MK-NPI-", "MK-NPE-", "MK-VXLAN-"];

    private static readonly HashSet<string> Named = new(StringComparer.Ordinal)
    {
        "KUBE-SERVICES", "KUBE-EXTERNAL-SERVICES", "KUBE-NODEPORTS", "KUBE-MARK-MASQ", "KUBE-POSTROUTING",
        "KUBE-FORWARD", "KUBE-FIREWALL", "KUBE-PROXY-FIREWALL", Canary, "MK-POD-MASQ", "MK-POD-LIMIT", "MK-HEALTH-CHECKS",
    };
}
