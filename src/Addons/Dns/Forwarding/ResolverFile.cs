using System.Net;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>Reads the name servers of a resolver configuration.</summary>
public static class ResolverFile
{
    private const int DnsPort = 53;

    /// <summary>Loopback addresses are left out: in a pod, they lead to this server itself.</summary>
    public static IReadOnlyList<IPEndPoint> NameServers(string text) =>
    [
        .. text.Split('\n')
            .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .Where(words => words is ["nameserver", _, ..])
            .Select(words => IPAddress.TryParse(words[1], out var address) ? address : IPAddress.Loopback)
            .Where(address => !IPAddress.IsLoopback(address))
            .Distinct()
            .Select(address => new IPEndPoint(address, DnsPort)),
    ];

    internal static string Describe(IReadOnlyList<IPEndPoint> servers) =>
        servers.Count == 0 ? "no name servers" : string.Join(", ", servers);
}
