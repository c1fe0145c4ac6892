using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Node.Proxy.Policies.Protections;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Policies;

/// <summary>The rules of network policies for the pods of one node. Pure.
/// <para>They are in the table <c>mangle</c>, which every forwarded packet passes after Services were translated and before anybody's
/// table <c>filter</c> can accept it. Packets of the node itself, such as probes, are not forwarded. A packet that a policy
/// allows is marked, and dropped if no policy has marked it.</para></summary>
public sealed class PolicyRules
{
    /// <summary>Each packet enters here.</summary>
    internal const string Entry = "MK-NETPOL";

    /// <summary>While there are policies, the packets of pods get this mark. One that lacks it shows that the rules are gone.</summary>
    internal const string SeenMark = "0x10000";

    private const string Senders = "MK-NETPOL-SENDERS";
    private const string Allowed = "0x20000/0x20000";
    private const string Allow = "MARK --set-xmark " + Allowed;

    /// <summary>More pods than this are divided among chains by their networks.</summary>
    private const int MaxPodsInChain = 100;

    private const string LinkLocal = "fe80::/10";

    /// <summary>For the policies of a namespace together. The kernel's tools take seconds for so many, and the pods of all namespaces wait.
    /// </summary>
    public const int MaxRulesPerNamespace = 50_000;

    private readonly RuleSet _rules;
    private readonly PolicyObjects _objects;
    private readonly IReadOnlyList<PolicyPod> _local;
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PolicyBudget> _budgets = new(StringComparer.Ordinal);
    private readonly ICollection<string> _tooLarge;
    private readonly bool _isLimited;

    /// <summary>The chains of the policy that is being added.</summary>
    private TableRules _table = new();
    private int _most;

    private PolicyRules(PolicyObjects objects, string nodeName, ICollection<string> tooLarge, bool isLimited)
    {
        _isLimited = isLimited;
        (_objects, _local, _tooLarge) = (objects, [.. objects.Pods.Where(p => p.NodeName == nodeName)], tooLarge);
        _rules = new RuleSet(objects.Family);
    }

    private int MaxRules => _isLimited ? MaxRulesPerNamespace : int.MaxValue;

    /// <param name="podCidrs">The networks of the node's pods. While there are policies, addresses in them that belong to no known pod get
    /// no connections: a pod that has just started may be selected by a policy. Null if the networks are unknown.</param>
    /// <param name="tooLarge">Gets the policies that need too many rules. They allow nothing. If null, there is no limit.</param>
    /// <param name="running">The pods that the container runtime has. They can outlive their objects.</param>
    public static RuleSet Build(IReadOnlyCollection<NetworkPolicy> policies, PolicyObjects objects, string nodeName,
        IReadOnlyList<string>? podCidrs, ICollection<string>? tooLarge = null, IReadOnlyList<LocalPod>? running = null)
    {
        var builder = new PolicyRules(objects, nodeName, tooLarge ?? [], isLimited: tooLarge is not null);
        var rules = builder._rules;
        Enter(rules, "mangle", "FORWARD", Entry);
        var byLink = podCidrs is null || builder.HasPodsOutside(podCidrs, running ?? []);
        var hasPods = byLink || podCidrs is { Count: > 0 };
        if (hasPods) CheckSenders(rules);
        if (policies.Count == 0) return rules;
        MarkAsSeen(rules);
        if (objects.Family == IpFamily.V6) BlockLinkLocal(rules);
        if (!hasPods) return rules;
        // A SYN is always checked: the kernel takes it for established if an earlier pod with the address had such a connection.
        foreach (var packets in (string[])["-p tcp -m tcp ! --tcp-flags SYN,ACK SYN", "! -p tcp"])
            rules.Mangle.Add(Entry, new Rule { Match = packets + " -m conntrack --ctstate RELATED,ESTABLISHED", Target = "RETURN" });
        foreach (var direction in (PolicyDirection[])[PolicyDirection.Egress, PolicyDirection.Ingress])
        {
            var entries = (podCidrs ?? []).Select(direction.Own).Concat(byLink ? [direction.OwnLink] : []);
            builder.Add(direction, [.. policies.Where(direction.IsIn).OrderBy(p => p.Key, StringComparer.Ordinal)], entries);
        }
        return rules;
    }

    /// <summary>kube-proxy in IPVS mode passes packets on through OUTPUT, not FORWARD. They still have their sender's address.</summary>
    public static void IncludeIpvs(RuleSet rules) => rules.Jumps.Add(new Jump("mangle", "OUTPUT", new Rule
    {
        Source = rules.Family == IpFamily.V6 ? "!" + LinkLocal : null,
        Comment = "network policies",
        Match = "-m addrtype ! --src-type LOCAL",
        Target = Entry,
    }.ToString()));

    /// <summary>Whether a pod has an address outside the pod CIDRs, which can change when a node registers again.</summary>
    private bool HasPodsOutside(IReadOnlyList<string> podCidrs, IReadOnlyList<LocalPod> running)
    {
        IPNetwork[] networks = [.. podCidrs.Select(cidr => IPNetwork.Parse(cidr))];
        return _local.Select(p => p.Ip).Concat(running.Select(p => _objects.Family.First(p.Addresses))).OfType<string>()
            .Select(ip => System.Net.IPAddress.Parse(ip)).Any(ip => !networks.Any(n => n.Contains(ip)));
    }

    private static void MarkAsSeen(RuleSet rules)
    {
        foreach (var direction in (PolicyDirection[])[PolicyDirection.Egress, PolicyDirection.Ingress])
        {
            rules.Mangle.Add(Entry, direction.OwnLink with { Target = $"MARK --set-xmark {SeenMark}/{SeenMark}" });
        }
    }

    /// <summary>Pods must not avoid policies through the IPv6 addresses that the kernel gives each interface.</summary>
    private static void BlockLinkLocal(RuleSet rules)
    {
        rules.Mangle.Add(Entry, new Rule { Source = LinkLocal, Target = "DROP" });
        rules.Mangle.Add(Entry, new Rule { Destination = LinkLocal, Target = "DROP" });
    }

    /// <summary>Pods must not send with the address of another pod. The setting <c>rp_filter</c> is not enough: IPv6 does not have it, and
    /// many distributions set its loose mode, which overrides the strict one. The check precedes connection tracking, where a forged
    /// packet would change the state of another pod's connection even if it is dropped later.</summary>
    private static void CheckSenders(RuleSet rules)
    {
        Enter(rules, "raw", "PREROUTING", Senders);
        rules.Raw.Add(Senders, new Rule { Match = "-i veth+ -m rpfilter --invert", Target = "DROP" });
    }

    private static void Enter(RuleSet rules, string table, string from, string chain)
    {
        rules.Table(table).Declare(chain);
        rules.Jumps.Add(new Jump(table, from, new Rule { Comment = "network policies", Target = chain }.ToString()));
    }

    /// <summary>The network of the usual size for a node that an address is in.</summary>
    private string NodeNetwork(string ip) => _objects.Family == IpFamily.V4
        ? ip[..ip.LastIndexOf('.')] + ".0/24"
        : $"{IpFamily.V6.Address(IpFamily.Number(System.Net.IPAddress.Parse(ip)) >> 64 << 64)}/64";

    /// <param name="entries">Match the packets of this node's pods.</param>
    private void Add(PolicyDirection direction, IReadOnlyList<NetworkPolicy> policies, IEnumerable<Rule> entries)
    {
        if (policies.Count == 0) return;
        foreach (var entry in entries) _rules.Mangle.Add(Entry, entry with { Target = direction.Chain });
        var local = _local.ToLookup(p => p.Namespace, StringComparer.Ordinal);
        // Selecting has its own budget, so that a policy with too many peers does not affect pods that no policy selects.
        var selected = policies.GroupBy(p => p.Namespace, StringComparer.Ordinal)
            .Select(group => (Policies: group, Pods: local[group.Key].ToList(), Budget: new PolicyBudget(_isLimited)))
            .SelectMany(ns => ns.Policies.Select(p => (Policy: p, Pods: PolicyObjects.SelectedBy(p, ns.Pods, ns.Budget), ns.Budget)))
            .ToList();
        var ofPod = selected.SelectMany(s => s.Pods, (s, pod) => (s.Policy, Pod: pod)).ToLookup(s => s.Pod, s => s.Policy);
        foreach (var pod in _local)
        {
            NetworkPolicy[] selecting = [.. ofPod[pod]];
            _rules.Mangle.Add(direction.Chain, selecting.Length == 0
                ? direction.Own(pod.Ip) with { Target = "RETURN" }
                : direction.Own(pod.Ip) with { Goto = direction.PodChain(pod) });
            if (selecting.Length > 0) AddPod(direction, pod, selecting);
        }
        _rules.Mangle.Add(direction.Chain, new Rule { Comment = "pods whose policies are not known yet", Target = "DROP" });
        foreach (var (policy, pods, selection) in selected.Where(s => s.Pods.Count > 0))
        {
            var count = _counts.GetValueOrDefault(policy.Namespace);
            (_table, _most) = (new TableRules(), MaxRules - count);
            if (selection.IsExceeded || !AddPolicy(direction, policy, pods))
            {
                _tooLarge.Add(policy.Key);
                BudgetOf(policy).Spend(_table.Count);
                _table = new TableRules();
                _table.Declare(direction.PolicyChain(policy));
            }

            _counts[policy.Namespace] = count + _table.Count;
            _rules.Mangle.Add(_table);
        }
    }

    /// <summary>A pod can always reach itself, also through a Service.</summary>
    private void AddPod(PolicyDirection direction, PolicyPod pod, NetworkPolicy[] policies)
    {
        var chain = direction.PodChain(pod);
        var count = _counts.GetValueOrDefault(pod.Namespace) + policies.Length;
        if (count <= MaxRules) _counts[pod.Namespace] = count;
        else
        {
            _tooLarge.Add($"{pod.Namespace}/*");
            policies = []; // so nothing is allowed
        }

        _rules.Mangle.Add(chain, direction.Peer(pod.Ip) with { Comment = Comment(pod.Key), Target = "RETURN" });
        _rules.Mangle.Add(chain, new Rule { Target = "MARK --set-xmark 0x0/0x20000" });
        foreach (var policy in policies)
            _rules.Mangle.Add(chain, new Rule { Comment = Comment(policy.Key), Target = direction.PolicyChain(policy) });
        _rules.Mangle.Add(chain, new Rule { Match = "-m mark ! --mark " + Allowed, Target = "DROP" });
    }

    /// <param name="selected">The pods of this node that the policy is about.</param>
    /// <returns>False if there are too many rules, or finding them is too much work.</returns>
    private bool AddPolicy(PolicyDirection direction, NetworkPolicy policy, IReadOnlyList<PolicyPod> selected)
    {
        var chain = direction.PolicyChain(policy);
        _table.Declare(chain);
        var (number, budget) = (0, BudgetOf(policy));
        foreach (var (ports, peers) in direction.RulesOf(policy))
        {
            if (_table.Count + (peers?.Count ?? 0) + (ports?.Count ?? 0) > _most || !budget.Spend(1 + TermsOf(peers))) return false;
            var set = _objects.PeersOf(policy, peers, budget);
            var target = set is null ? Allow : AddPeers(direction, policy, number, set);
            if (ports is null or { Count: 0 }) _table.Add(chain, new Rule { Target = target });
            var hasNames = ports?.Any(p => p.Port?.Text is not null) == true;
            var receivers = direction == PolicyDirection.Egress && hasNames ? _objects.ReceiversOf(set, budget) : selected;
            foreach (var port in ports ?? [])
            {
                if (!budget.Spend(1) || (port.Port?.Text is not null && !budget.Compare(1, receivers.Count))) return false;
                foreach (var rule in port.Port is { Text: { } name } ? Named(port, name, receivers) : [Numbered(port)])
                {
                    if (_table.Count >= _most) return false;
                    _table.Add(chain, rule with { Target = target });
                }
            }
            number++;
        }

        return _table.Count <= _most && !budget.IsExceeded;
    }

    private PolicyBudget BudgetOf(NetworkPolicy policy) =>
        _budgets.TryGetValue(policy.Namespace, out var budget) ? budget : _budgets[policy.Namespace] = new PolicyBudget(_isLimited);

    private static int TermsOf(IReadOnlyList<NetworkPolicyPeer>? peers) =>
        (peers ?? []).Sum(p => 1 + (p.PodSelector?.Terms ?? 0) + (p.NamespaceSelector?.Terms ?? 0) + (p.IpBlock?.Except?.Count ?? 0));

    /// <summary>The peers have a chain of their own: they change with every pod, and are written once for all ports. If there are many
    /// pods, each of their networks has a chain, too, so that a change of one pod rewrites few rules, and a packet is compared with few.
    /// </summary>
    private string AddPeers(PolicyDirection direction, NetworkPolicy policy, int number, PeerSet peers)
    {
        var chain = direction.PeerChain(policy, number);
        _table.Declare(chain);
        string[] pods = [.. peers.Pods.Select(p => p.Ip!).Distinct(StringComparer.Ordinal)];
        if (pods.Length <= MaxPodsInChain) AllowPeers(direction, chain, pods);
        else
        {
            foreach (var network in pods.GroupBy(NodeNetwork).OrderBy(n => n.Key, StringComparer.Ordinal))
            {
                var part = direction.NetworkChain(policy, number, network.Key);
                AllowPeers(direction, part, network);
                _table.Add(chain, direction.Peer(network.Key) with { Target = part });
            }
        }
        for (var i = 0; i < peers.Blocks.Count; i++)
        {
            var (block, target) = (peers.Blocks[i], Allow);
            if (block.Except.Count > 0) AllowAllBut(direction, target = direction.NetworkChain(policy, number, $"block {i}"), block.Except);
            _table.Add(chain, direction.Peer(AddressBlock.ToRule(block.Network)) with { Target = target });
        }
        return chain;
    }

    private void AllowAllBut(PolicyDirection direction, string chain, IEnumerable<IPNetwork> exceptions)
    {
        foreach (var except in exceptions)
            _table.Add(chain, direction.Peer(AddressBlock.ToRule(except)) with { Target = "RETURN" });
        _table.Add(chain, new Rule { Target = Allow });
    }

    private void AllowPeers(PolicyDirection direction, string chain, IEnumerable<string> addresses)
    {
        foreach (var address in addresses) _table.Add(chain, direction.Peer(address) with { Target = Allow });
    }

    private static Rule Numbered(NetworkPolicyPort port)
    {
        var protocol = PolicyPod.Protocol(port.Protocol);
        if (port.Port is not { } first) return new Rule { Protocol = protocol };
        return port.EndPort is { } last && last > first.Int
            ? new Rule { Protocol = protocol, Match = $"-m {protocol} --dport {first.Int}:{last}" }
            : new Rule { Protocol = protocol, DestinationPort = first.Int };
    }

    /// <summary>The number behind a name is that of the pod which is connected to, so each such pod has a rule.</summary>
    private static IEnumerable<Rule> Named(NetworkPolicyPort port, string name, IEnumerable<PolicyPod> receivers)
    {
        var protocol = PolicyPod.Protocol(port.Protocol);
        return receivers.SelectMany(p => p.NumbersOf(name, protocol)
            .Select(number => new Rule { Destination = p.Ip, Protocol = protocol, DestinationPort = number })).Distinct();
    }

    /// <summary>The kernel takes 255 characters.</summary>
    private static string Comment(string key) => key.Length > 250 ? key[..250] : key;
}
