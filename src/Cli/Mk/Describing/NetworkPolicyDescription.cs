using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>NetworkPolicies, with what their empty selectors and rules mean.</summary>
internal static class NetworkPolicyDescription
{
    public static TabbedText Of(NetworkPolicy policy)
    {
        var spec = policy.Spec ?? new();
        var pods = Pieces.Selected(spec.PodSelector);
        if (pods == Pieces.None) pods += " (Allowing the specific traffic to all pods in this namespace)";
        var text = Pieces.Head(policy).Fields(0, ("Created on", WithZone(policy.Metadata?.CreationTimestamp?.Value ?? default)))
            .LabelsAndAnnotations(policy).Add(0, "Spec:")
            .Add(1, $"PodSelector:     {pods}");
        Direction(text, spec, ("Ingress", "From", "source"), [.. (spec.Ingress ?? []).Select(rule => (rule.Ports, rule.From))]);
        Direction(text, spec, ("Egress", "To", "destination"), [.. (spec.Egress ?? []).Select(rule => (rule.Ports, rule.To))]);
        return text.Add(1, $"Policy Types: {Pieces.OrNone(string.Join(", ", spec.PolicyTypes ?? []))}");
    }

    /// <summary><c>2026-01-01 13:00:00 +0100 CET</c>.</summary>
    private static string WithZone(DateTimeOffset time)
    {
        var (local, zone) = (time.ToLocalTime(), TimeZoneInfo.Local);
        var name = zone.IsDaylightSavingTime(local) ? zone.DaylightName : zone.StandardName;
        if (name.Contains(' ')) name = local.Offset == TimeSpan.Zero ? "UTC" : Pieces.Offset(local); // .NET has no abbreviation for it
        return string.Create(CultureInfo.InvariantCulture, $"{local:yyyy-MM-dd HH:mm:ss} {Pieces.Offset(local)} {name}");
    }

    private static void Direction(TabbedText text, NetworkPolicySpec spec, (string Type, string Title, string Peer) words,
        List<(IReadOnlyList<NetworkPolicyPort>? Ports, IReadOnlyList<NetworkPolicyPeer>? Peers)> rules)
    {
        var (direction, isAffected) = (words.Type.ToLowerInvariant(), spec.PolicyTypes?.Contains(words.Type) == true);
        text.Add(1, isAffected ? $"Allowing {direction} traffic:" : $"Not affecting {direction} traffic");
        if (!isAffected) return;
        if (rules.Count == 0) text.Add(2, $"<none> (Selected pods are isolated for {direction} connectivity)");
        foreach (var (index, (ports, peers)) in rules.Index())
        {
            if (index > 0) text.Add(2, "----------");
            text.Lines(2, (ports ?? []).Select(Port).DefaultIfEmpty("To Port: <any> (traffic allowed to all ports)"));
            if (peers is not { Count: > 0 }) text.Add(2, $"{words.Title}: <any> (traffic not restricted by {words.Peer})");
            foreach (var peer in peers ?? []) Peer(text.Add(2, words.Title + ":"), peer);
        }
    }

    private static string Port(NetworkPolicyPort port) => port.EndPort is { } end
        ? $"To Port Range: {port.Port}-{end}/{port.Protocol ?? "TCP"}"
        : $"To Port: {port.Port?.ToString() ?? "<nil>"}/{port.Protocol ?? "TCP"}";

    private static void Peer(TabbedText text, NetworkPolicyPeer peer)
    {
        if (peer.NamespaceSelector is { } namespaces) text.Add(3, $"NamespaceSelector: {Pieces.Selected(namespaces)}");
        if (peer.PodSelector is { } pods) text.Add(3, $"PodSelector: {Pieces.Selected(pods)}");
        if (peer.IpBlock is { } block)
            text.Add(3, "IPBlock:").Add(4, $"CIDR: {block.Cidr}").Add(4, $"Except: {string.Join(", ", block.Except ?? [])}");
    }
}
