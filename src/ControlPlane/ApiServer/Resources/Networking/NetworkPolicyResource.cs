using System.Net;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Resources.Networking;

public static class NetworkPolicyResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<NetworkPolicy>(),
        Strategy = new NetworkPolicyStrategy(),
        Printer = new NetworkPolicyTable(),
    };
}

/// <summary>The policy types of a network policy default to those of its rules.</summary>
public sealed class NetworkPolicyStrategy : DefaultingStrategy<NetworkPolicy>
{
    public override bool TracksGeneration => true;

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj)
    {
        NetworkPolicySpec? spec = obj.As<NetworkPolicy>().Spec;
        return (spec?.Ingress ?? []).SelectMany((rule, i) => Of(rule.From, $"spec.ingress[{i}].from"))
            .Concat((spec?.Egress ?? []).SelectMany((rule, i) => Of(rule.To, $"spec.egress[{i}].to")));

        static IEnumerable<string> Of(IReadOnlyList<NetworkPolicyPeer>? peers, string path) => (peers ?? []).SelectMany((peer, i) =>
            AddressWarnings.OfCidr($"{path}[{i}].ipBlock.cidr", peer.IpBlock?.Cidr ?? "")
                .Concat(AddressWarnings.OfCidrs(peer.IpBlock?.Except, $"{path}[{i}].ipBlock.except")));
    }

    protected override NetworkPolicy Default(NetworkPolicy obj)
    {
        if (obj.Spec is not { PolicyTypes: null or { Count: 0 } } spec)
            return obj;
        return obj with { Spec = spec with { PolicyTypes = spec.Egress is { Count: > 0 } ? ["Ingress", "Egress"] : ["Ingress"] } };
    }

    protected override void Validate(RequestContext c, NetworkPolicy obj, FieldErrors errors)
    {
        NetworkPolicySpec spec = obj.Spec ?? new NetworkPolicySpec();
        SelectorRules.Check(spec.PodSelector, Spec.Child("podSelector"), errors);
        for (int i = 0; i < (spec.Ingress?.Count ?? 0); i++)
            Rule(spec.Ingress![i].Ports, spec.Ingress[i].From, "from", Spec.Child("ingress").Index(i), errors);
        for (int i = 0; i < (spec.Egress?.Count ?? 0); i++)
            Rule(spec.Egress![i].Ports, spec.Egress[i].To, "to", Spec.Child("egress").Index(i), errors);
        if (spec.PolicyTypes?.Count > 2)
            errors.Invalid(Spec.Child("policyTypes"), spec.PolicyTypes, "may not specify more than two policyTypes");
        for (int i = 0; i < (spec.PolicyTypes?.Count ?? 0); i++)
            if (spec.PolicyTypes![i] is not ("Ingress" or "Egress"))
                errors.NotSupported(Spec.Child("policyTypes").Index(i), spec.PolicyTypes[i], "Ingress", "Egress");
    }

    private static void Rule(IReadOnlyList<NetworkPolicyPort>? ports, IReadOnlyList<NetworkPolicyPeer>? peers, string peersName,
        FieldPath path, FieldErrors errors)
    {
        errors.TooMany(path.Child("ports"), ports?.Count, OwnLimits.PolicyItems);
        errors.TooMany(path.Child(peersName), peers?.Count, OwnLimits.PolicyItems);
        for (int i = 0; i < (ports?.Count ?? 0); i++)
            Port(ports![i], path.Child("ports").Index(i), errors);
        for (int i = 0; i < (peers?.Count ?? 0); i++)
            Peer(peers![i], path.Child(peersName).Index(i), errors);
    }

    private static void Port(NetworkPolicyPort port, FieldPath path, FieldErrors errors)
    {
        if (port.Port is { } value)
            ProbeRules.Port(value, path.Child("port"), errors);
        if (port.EndPort is not { } end)
            return;
        if (port.Port is not { Text: null } first)
            errors.Invalid(path.Child("endPort"), end,
                $"may not be specified when `port` is {(port.Port is null ? "not specified" : "non-numeric")}");
        else if (end < first.Int)
            errors.Invalid(path.Child("endPort"), end, "must be greater than or equal to `port`");
        errors.Port(path.Child("endPort"), end);
    }

    private static void Peer(NetworkPolicyPeer peer, FieldPath path, FieldErrors errors)
    {
        if (peer is { PodSelector: null, NamespaceSelector: null, IpBlock: null })
            errors.Required(path, "must specify a peer");
        if (peer.IpBlock is not null && (peer.PodSelector is not null || peer.NamespaceSelector is not null))
            errors.Forbidden(path, "may not specify both ipBlock and another peer");
        SelectorRules.Check(peer.PodSelector, path.Child("podSelector"), errors);
        SelectorRules.Check(peer.NamespaceSelector, path.Child("namespaceSelector"), errors);
        if (peer.IpBlock is not { } block)
            return;
        FieldPath at = path.Child("ipBlock");
        Cidr(block.Cidr, at.Child("cidr"), errors);
        errors.TooMany(at.Child("except"), block.Except?.Count, OwnLimits.PolicyExceptions);
        IPNetwork? whole = NameRules.Cidr(block.Cidr) is null ? IPNetwork.Parse(block.Cidr) : null;
        errors.Each(at.Child("except"), block.Except, (place, except) =>
        {
            errors.RuleIfNew(place, except, AddressRules.Cidr);
            if (NameRules.Cidr(except) is null)
                errors.Rule(place, except, StrictSubset(IPNetwork.Parse(except), whole));
        });
    }

    private static string? StrictSubset(IPNetwork part, IPNetwork? whole) =>
        whole is not { } cidr || (cidr.Contains(part.BaseAddress) && part.PrefixLength > cidr.PrefixLength)
            ? null
            : "must be a strict subset of `cidr`";

    private static void Cidr(string text, FieldPath path, FieldErrors errors)
    {
        if (text.Length > 0)
            errors.RuleIfNew(path, text, AddressRules.Cidr);
    }
}
