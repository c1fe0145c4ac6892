using System.Net;
using MiniKube.Addons.Dns.Forwarding;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>CoreDNS's <c>forward</c>: the name servers of a domain.</summary>
/// <param name="Upstream">Null for the name servers of the node.</param>
internal sealed record ForwardRule(string Zone, Zones Except, Upstream? Upstream)
{
    private const int DnsPort = 53;

    public static ForwardRule ToNode { get; } = new("", Zones.None, null);

    public static ForwardRule Parse(Directive line)
    {
        if (line.Words is not [_, var zone, _, ..]) throw line.Unsupported("forward ZONE ADDRESS[:PORT]...");
        var upstream = line.Words is [_, _, "/etc/resolv.conf"] ? null
            : new Upstream([.. line.Words.Skip(2).Select(server => ServerOf(line, server))]);
        var plain = new ForwardRule(line.ZonesOf([zone]).Names[0], Zones.None, upstream);
        return line.Block.Aggregate(plain, (rule, option) => option.Words switch
        {
            ["except", _, ..] => rule with { Except = option.ZonesOf(option.Words.Skip(1).Concat(rule.Except.Names)) },
            ["prefer_udp"] or ["policy", "sequential"] or ["max_concurrent", "1000"] => rule,
            _ => throw option.Unsupported("except, prefer_udp, policy sequential or max_concurrent 1000"),
        });
    }

    public bool Covers(string name) => Zones.Contains(Zone, name) && !Except.Contains(name);

    private static IPEndPoint ServerOf(Directive line, string text)
    {
        text = text.Replace("dns://", "", StringComparison.Ordinal);
        return IPEndPoint.TryParse(text, out var server) && server.Port != 0 ? server : new IPEndPoint(line.AddressOf(text), DnsPort);
    }
}
