using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.Twins.Tests.Proxy;

/// <param name="NamedPorts">By name and protocol.</param>
internal sealed record LabPod(string Namespace, Dictionary<string, string> Labels, Dictionary<(string, string), int> NamedPorts);

/// <summary>Decides on a connection as the documentation of NetworkPolicy says. It shares no code with the proxy.</summary>
/// <param name="pods">By address.</param>
/// <param name="namespaces">The labels of each.</param>
internal sealed class PolicyOracle(Dictionary<string, LabPod> pods, Dictionary<string, Dictionary<string, string>> namespaces,
    IEnumerable<NetworkPolicy> policies)
{
    /// <summary>Only the node <c>n1</c> has a proxy, so only its pods' side of a connection counts.</summary>
    public bool Allows(Route route) => Allows(route, isIngress: false) && Allows(route, isIngress: true);

    private static bool Matches(LabelSelector? selector, Dictionary<string, string> labels) =>
        selector?.MatchLabels?.All(label => labels.GetValueOrDefault(label.Key) == label.Value) != false
        && (selector?.MatchExpressions ?? []).All(term => term.Operator switch
        {
            "In" => term.Values!.Contains(labels.GetValueOrDefault(term.Key)),
            "NotIn" => !term.Values!.Contains(labels.GetValueOrDefault(term.Key)),
            _ => labels.ContainsKey(term.Key) == (term.Operator == "Exists"),
        });

    private static bool Contains(string network, string address) => IPNetwork.Parse(network).Contains(IPAddress.Parse(address));

    private bool Allows(Route route, bool isIngress)
    {
        var (own, other) = isIngress ? (route.Address, route.Source) : (route.Source, route.Address);
        if (!NodeLab.LocalPods.Contains(own) || other == own || other == NodeLab.Node) return true;

        var pod = pods[own];
        var selecting = policies.Where(policy => policy.Namespace == pod.Namespace).Select(policy => policy.Spec!)
            .Where(spec => spec.PolicyTypes!.Contains(isIngress ? "Ingress" : "Egress") && Matches(spec.PodSelector, pod.Labels)).ToList();
        var rules = selecting.SelectMany(spec => isIngress
            ? (spec.Ingress ?? []).Select(rule => (Peers: rule.From ?? [], Ports: rule.Ports ?? []))
            : (spec.Egress ?? []).Select(rule => (Peers: rule.To ?? [], Ports: rule.Ports ?? [])));
        return selecting.Count == 0 || rules.Any(rule =>
            (rule.Peers.Count == 0 || rule.Peers.Any(peer => IsPeer(peer, pod.Namespace, other)))
            && (rule.Ports.Count == 0 || rule.Ports.Any(port => IsPort(port, route))));
    }

    private bool IsPeer(NetworkPolicyPeer peer, string ns, string address)
    {
        if (peer.IpBlock is { } block) return Contains(block.Cidr, address) && !(block.Except ?? []).Any(other => Contains(other, address));
        if (!pods.TryGetValue(address, out var pod) || !Matches(peer.PodSelector, pod.Labels)) return false;

        return peer.NamespaceSelector is null ? pod.Namespace == ns : Matches(peer.NamespaceSelector, namespaces[pod.Namespace]);
    }

    private bool IsPort(NetworkPolicyPort port, Route route)
    {
        if (port.Protocol != (route.IsUdp ? "UDP" : "TCP")) return false;
        if (port.Port is not { } wanted) return true;
        if (wanted.Int is > 0 and var first) return first <= route.Port && route.Port <= (port.EndPort ?? first);

        return pods.GetValueOrDefault(route.Address)?.NamedPorts.GetValueOrDefault((wanted.ToString(), port.Protocol)) == route.Port;
    }
}
