using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>What differs between connections to the pods of a policy and connections from them.</summary>
public sealed class PolicyDirection
{
    private readonly string _type;
    private readonly char _letter;

    private PolicyDirection(string type, char letter, string chain) => (_type, _letter, Chain) = (type, letter, chain);

    public static PolicyDirection Ingress { get; } = new("Ingress", 'I', "MK-NETPOL-INGRESS");

    public static PolicyDirection Egress { get; } = new("Egress", 'E', "MK-NETPOL-EGRESS");

    /// <summary>Leads from the address of a pod to its chain.</summary>
    public string Chain { get; }

    public bool IsIn(NetworkPolicy policy) => policy.Spec?.PolicyTypes?.Contains(_type) ?? this == Ingress;

    /// <summary>Matches the end of the connection that the policy selects.</summary>
    public Rule Own(string? address) => this == Ingress ? new Rule { Destination = address } : new Rule { Source = address };

    /// <summary>Like <see cref="Own"/>, but matches all pods of this node by their network interface.</summary>
    public Rule OwnLink => new() { Match = this == Ingress ? "-o veth+" : "-i veth+" };

    /// <summary>Matches the other end.</summary>
    public Rule Peer(string? address) => this == Ingress ? new Rule { Source = address } : new Rule { Destination = address };

    public IEnumerable<(IReadOnlyList<NetworkPolicyPort>? Ports, IReadOnlyList<NetworkPolicyPeer>? Peers)> RulesOf(NetworkPolicy policy) =>
        this == Ingress
            ? (policy.Spec?.Ingress ?? []).Select(r => (r.Ports, r.From))
            : (policy.Spec?.Egress ?? []).Select(r => (r.Ports, r.To));

    public string PodChain(PolicyPod pod) => Name("POD", pod.Key);

    public string PolicyChain(NetworkPolicy policy) => Name("POL", Version(policy));

    public string PeerChain(NetworkPolicy policy, int rule) => Name("SET", $"{Version(policy)}/{rule}");

    /// <summary>The peers of a rule that are in one network.</summary>
    /// <param name="network">Distinguishes it from the other networks of the rule.</param>
    public string NetworkChain(NetworkPolicy policy, int rule, string network) => Name("NET", $"{Version(policy)}/{rule}/{network}");

    /// <summary>Each version of a policy gets new chains, so that an edit applies atomically even if it takes several commits.
    /// </summary>
    private static string Version(NetworkPolicy policy) => $"{policy.Key}/{policy.Metadata?.Uid}/{policy.Metadata?.Generation}";

    private string Name(string what, string key) => $"MK-NP{_letter}-{what}-{ChainName.Hash(key)}";
}
