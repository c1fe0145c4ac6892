using System.Net;
using MiniKube.Addons.Dns.Forwarding;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>CoreDNS's <c>forward</c>: the name servers of a domain.</summary>
/// <param name="Upstream">Null for the name servers of the node.</param>
internal sealed record ForwardRule(string Zone, Zones Except, Upstream? Upstream)
{
    private const int DnsPort = 53, TlsPort = 853;
    private const string Tls = "tls://";

    public static ForwardRule ToNode { get; } = new("", Zones.None, null);

    public static ForwardRule Parse(Directive line)
    {
        if (line.Words is not [_, var zone, _, ..]) throw line.Unsupported("forward ZONE [tls://]ADDRESS[:PORT]...");
        if (line.Block.Find(option => !IsSupported(option)) is { } unknown)
            throw unknown.Unsupported("except, force_tcp, tls_servername, policy, prefer_udp, health_check, max_fails or expire");

        var excepted = line.Block.Where(option => option.Name == "except").SelectMany(option => option.ZonesOf(option.Words.Skip(1)).Names);
        return new ForwardRule(line.ZonesOf([zone]).Names[0], new Zones([.. excepted]), UpstreamOf(line));
    }

    public bool Covers(string name) => Zones.Contains(Zone, name) && !Except.Contains(name);

    /// <summary>The last four only tune what the forwarder does anyway: it asks a server that has failed last.</summary>
    private static bool IsSupported(Directive option) => option.Words is ["except", _, ..] or ["force_tcp"] or ["tls_servername", _]
        or ["policy", "sequential" or "random" or "round_robin"] or ["max_concurrent", "1000"]
        or ["prefer_udp"] or ["health_check", _, ..] or ["max_fails", _] or ["expire", _];

    private static Upstream? UpstreamOf(Directive line)
    {
        var servers = line.Words[2..];
        var usesTls = servers[0].StartsWith(Tls, StringComparison.Ordinal);
        var usesTcp = usesTls || line.Block.Exists(option => option.Name == "force_tcp");
        var isShuffled = line.Block.Exists(option => option.Words is ["policy", not "sequential"]);
        if (servers is ["/etc/resolv.conf"])
            return usesTcp ? throw line.Error("force_tcp needs the addresses of name servers, not /etc/resolv.conf") : null;
        if (servers.Exists(server => server.StartsWith(Tls, StringComparison.Ordinal) != usesTls))
            throw line.Error("either all name servers of a line have tls://, or none");

        var serverName = line.Block.FindLast(option => option.Name == "tls_servername")?.Words[1];
        return new Upstream([.. servers.Select(server => ServerOf(line, server, usesTls ? TlsPort : DnsPort))])
        {
            Client = usesTcp ? new TcpNameServerClient { UsesTls = usesTls, ServerName = serverName } : null,
            IsShuffled = isShuffled,
        };
    }

    private static IPEndPoint ServerOf(Directive line, string text, int defaultPort)
    {
        text = text.Replace("dns://", "", StringComparison.Ordinal).Replace(Tls, "", StringComparison.Ordinal);
        return IPEndPoint.TryParse(text, out var server) && server.Port != 0 ? server : new IPEndPoint(line.AddressOf(text), defaultPort);
    }
}
