using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Node.Proxy.Policies.Protections;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>The pods of the cluster, and which of them a policy is about.</summary>
/// <param name="namespaces">The labels of each namespace.</param>
public sealed class PolicyObjects(IpFamily family, IEnumerable<PolicyPod> pods,
    IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> namespaces)
{
    public IpFamily Family { get; } = family;

    /// <summary>All pods that have an address of their own in the family, in a fixed order. The status of a pod can be outdated, so it
    /// does not count if the runtime has given the address to another pod.</summary>
    public IReadOnlyList<PolicyPod> Pods { get; } =
    [
        .. pods.Select(p => p.In(family)).OfType<PolicyPod>().GroupBy(p => p.Ip, StringComparer.Ordinal)
            .SelectMany(same => same.Any(p => p.IsConfirmed) ? same.Where(p => p.IsConfirmed) : same)
            .OrderBy(p => p.Key, StringComparer.Ordinal),
    ];

    private ILookup<string, PolicyPod> ByNamespace => field ??= Pods.ToLookup(p => p.Namespace, StringComparer.Ordinal);

    private IReadOnlyList<PolicyPod> WithNamedPorts => field ??= [.. Pods.Where(p => p.Ports.Count > 0)];

    /// <summary>Those of the pods of its namespace that a policy is about. Beyond the budget, that is all of them, so that none is left
    /// unprotected.</summary>
    public static IReadOnlyList<PolicyPod> SelectedBy(NetworkPolicy policy, IReadOnlyList<PolicyPod> pods, PolicyBudget budget)
    {
        var wanted = policy.Spec?.PodSelector ?? new LabelSelector();
        if (pods.Count == 0 || budget.IsExceeded || !budget.Spend(wanted.Terms)) return pods;
        var selector = Selector.From(wanted);
        return [.. pods.Where(p => selector.Matches(p.Labels))];
    }

    /// <summary>The addresses of the peers of a rule. Null if the rule has none, and so means all addresses. Incomplete if the budget is
    /// exceeded.</summary>
    public PeerSet? PeersOf(NetworkPolicy policy, IReadOnlyList<NetworkPolicyPeer>? peers, PolicyBudget budget)
    {
        if (peers is null or { Count: 0 }) return null;
        var (selected, blocks) = (new HashSet<PolicyPod>(), new List<AddressBlock>());
        foreach (var peer in peers)
        {
            if (peer.IpBlock is null) selected.UnionWith(PodsOf(policy, peer, budget));
            else if (AddressBlock.Of(peer.IpBlock, Family) is { } block) blocks.Add(block);
        }
        return new PeerSet([.. selected.OrderBy(p => p.Key, StringComparer.Ordinal)], blocks);
    }

    /// <summary>The pods with named ports that an egress rule leads to. None if the budget is exceeded.</summary>
    public IReadOnlyList<PolicyPod> ReceiversOf(PeerSet? peers, PolicyBudget budget)
    {
        if (peers is null) return WithNamedPorts;
        return budget.Compare(1 + peers.Blocks.Sum(b => 1 + b.Except.Count), WithNamedPorts.Count)
            ? [.. WithNamedPorts.Where(peers.Contains)]
            : [];
    }

    /// <summary>A selector that is absent selects all pods, or the policy's own namespace.</summary>
    private IEnumerable<PolicyPod> PodsOf(NetworkPolicy policy, NetworkPolicyPeer peer, PolicyBudget budget)
    {
        var wanted = peer.PodSelector ?? new LabelSelector();
        var (selector, terms) = (Selector.From(wanted), 1 + wanted.Terms);
        return NamespacesOf(policy, peer.NamespaceSelector, budget).Select(name => ByNamespace[name])
            .Where(pods => budget.Compare(terms, pods.Count()))
            .SelectMany(pods => pods.Where(p => selector.Matches(p.Labels)));
    }

    private IEnumerable<string> NamespacesOf(NetworkPolicy policy, LabelSelector? wanted, PolicyBudget budget)
    {
        if (wanted is null) return namespaces.ContainsKey(policy.Namespace) ? [policy.Namespace] : [];
        var selector = Selector.From(wanted);
        if (!budget.Compare(1 + wanted.Terms, namespaces.Count)) return [];
        return namespaces.Where(n => selector.Matches(n.Value)).Select(n => n.Key);
    }
}

/// <summary>The pods and networks at the other end of a rule.</summary>
public sealed record PeerSet(IReadOnlyList<PolicyPod> Pods, IReadOnlyList<AddressBlock> Blocks)
{
    private readonly HashSet<PolicyPod> _pods = [.. Pods];

    public bool Contains(PolicyPod pod) =>
        _pods.Contains(pod) || (Blocks.Count > 0 && System.Net.IPAddress.Parse(pod.Ip!) is var ip && Blocks.Any(b => b.Contains(ip)));
}
