using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>The pods of the cluster, and which of them a policy is about.</summary>
/// <param name="namespaces">The labels of each namespace.</param>
public sealed class PolicyObjects(IpFamily family, IEnumerable<PolicyPod> pods,
    IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> namespaces)
{
    public IpFamily Family { get; } = family;

    /// <summary>All pods that have an address of their own in the family, in a fixed order.</summary>
    public IReadOnlyList<PolicyPod> Pods { get; } =
        [.. pods.Select(p => p.In(family)).OfType<PolicyPod>().OrderBy(p => p.Key, StringComparer.Ordinal)];

    /// <summary>Those of the pods that a policy is about.</summary>
    public static IEnumerable<PolicyPod> SelectedBy(NetworkPolicy policy, IEnumerable<PolicyPod> pods)
    {
        var selector = Selector.From(policy.Spec?.PodSelector ?? new LabelSelector());
        return pods.Where(p => p.Namespace == policy.Namespace && selector.Matches(p.Labels));
    }

    /// <summary>The addresses of the peers of a rule. Null if the rule has none, and so means all addresses.</summary>
    public PeerSet? PeersOf(NetworkPolicy policy, IReadOnlyList<NetworkPolicyPeer>? peers)
    {
        if (peers is null or { Count: 0 }) return null;
        var (selected, blocks) = (new HashSet<PolicyPod>(), new List<AddressBlock>());
        foreach (var peer in peers)
        {
            if (peer.IpBlock is null) selected.UnionWith(PodsOf(policy, peer));
            else if (AddressBlock.Of(peer.IpBlock, Family) is { } block) blocks.Add(block);
        }
        return new PeerSet([.. Pods.Where(selected.Contains)], blocks);
    }

    /// <summary>A selector that is absent selects all pods, or the policy's own namespace.</summary>
    private IEnumerable<PolicyPod> PodsOf(NetworkPolicy policy, NetworkPolicyPeer peer)
    {
        var selected = Selector.From(peer.PodSelector ?? new LabelSelector());
        var inNamespaces = peer.NamespaceSelector is null ? null : Selector.From(peer.NamespaceSelector);
        var known = namespaces.Where(n => inNamespaces?.Matches(n.Value) ?? n.Key == policy.Namespace)
            .Select(n => n.Key)
            .ToHashSet(StringComparer.Ordinal);
        return Pods.Where(p => known.Contains(p.Namespace) && selected.Matches(p.Labels));
    }
}

/// <summary>The pods and networks at the other end of a rule.</summary>
public sealed record PeerSet(IReadOnlyList<PolicyPod> Pods, IReadOnlyList<AddressBlock> Blocks)
{
    private readonly HashSet<PolicyPod> _pods = [.. Pods];

    public bool Contains(PolicyPod pod) =>
        _pods.Contains(pod) || (Blocks.Count > 0 && System.Net.IPAddress.Parse(pod.Ip!) is var ip && Blocks.Any(b => b.Contains(ip)));
}
