using System.Net;
using System.Net.Sockets;

namespace MiniKube.Machinery.Cluster.Planning;

/// <summary>One of the three IPv4 networks of a cluster.</summary>
/// <param name="Of">Whose addresses it has, for messages.</param>
/// <param name="Candidates">What a new cluster tries, in this order.</param>
internal sealed record ClusterRange(string Of, string Flag, int MinPrefixLength, int MaxPrefixLength, Func<ClusterSpec, string> Get,
    Func<ClusterSpec, string, ClusterSpec> Set, IEnumerable<string> Candidates);

/// <summary>Validates and chooses the networks of nodes, pods and Services. Pure.</summary>
internal static class ClusterRanges
{
    private const int NodePrefixLength = 24;

    /// <summary>Addresses that no host can have, or that never leave a machine or a link.</summary>
    private static readonly IPNetwork[] Special =
        [.. ((string[])["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"]).Select(IPNetwork.Parse)];

    /// <summary>Podman counts its networks up from 10.89.0.0/24, and Docker from 172.17.0.0/16.</summary>
    public static IReadOnlyList<ClusterRange> All { get; } =
    [
        new("nodes", "--node-cidr", 24, 24, s => s.NodeCidr, (s, cidr) => s with { NodeCidr = cidr },
            ["10.89.0.0/24", .. Count(189, "10.{0}.0.0/24"), .. Count(189, "192.168.{0}.0/24"), .. Count(189, "198.18.{0}.0/24")]),
        new("pods", "--pod-cidr", 8, 24, s => s.PodCidr, (s, cidr) => s with { PodCidr = cidr },
            [.. Count(244, "10.{0}.0.0/16"), "172.29.0.0/16", "172.28.0.0/16", "198.19.0.0/17"]),
        new("Services", "--service-cidr", 12, 27, s => s.ServiceCidr, (s, cidr) => s with { ServiceCidr = cidr },
            [.. Count(96, "10.{0}.0.0/16"), "172.31.0.0/16", "172.27.0.0/16", "198.19.128.0/17"]),
    ];

    /// <exception cref="ClusterException">A network is not valid, is too small, or overlaps another.</exception>
    public static void Validate(ClusterPlan plan)
    {
        var spec = plan.Spec;
        var ranges = plan.Ranges.Select(range => (range.Flag, Network: Parse(range, range.Get(spec)))).ToList();
        foreach (var (one, other) in ranges.SelectMany((one, i) => ranges.Skip(i + 1).Select(other => (one, other))))
        {
            if (Overlap(one.Network, other.Network))
                throw new ClusterException(
                    $"{one.Flag} {one.Network} overlaps {other.Flag} {other.Network}; choose another for one of them");
        }

        var room = 1 << (NodePrefixLength - IPNetwork.Parse(spec.PodCidr).PrefixLength);
        if (room < plan.NodeNumbers.Count)
            throw new ClusterException($"--pod-cidr {spec.PodCidr} is too small for {plan.NodeNumbers.Count} nodes: each needs a /24");
    }

    /// <summary>Replaces each network that the user has not given by the first of its candidates that is free.</summary>
    /// <param name="given">The flags of the networks to keep.</param>
    /// <exception cref="ClusterException">A given one is not valid, or no candidate is free.</exception>
    public static ClusterSpec Choose(ClusterPlan plan, IReadOnlyCollection<string> given, IEnumerable<IPNetwork> used)
    {
        var spec = plan.Spec;
        List<IPNetwork> taken = [.. used, .. All.Where(r => given.Contains(r.Flag)).Select(r => Parse(r, r.Get(spec)))];
        foreach (var range in plan.Ranges.Where(r => !given.Contains(r.Flag)))
        {
            var free = range.Candidates.FirstOrDefault(cidr => !taken.Exists(other => Overlap(IPNetwork.Parse(cidr), other)))
                ?? throw new ClusterException(
                    $"this machine uses all networks that were tried for {range.Of}; choose one with {range.Flag}");
            taken.Add(IPNetwork.Parse(free));
            spec = range.Set(spec, free);
        }

        return spec;
    }

    public static bool Overlap(IPNetwork one, IPNetwork other) => one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress);

    /// <exception cref="ClusterException">It is not an IPv4 address in the usual form that other machines could reach.</exception>
    public static IPAddress ParseHost(string flag, string text) =>
        IPAddress.TryParse(text, out var address) && address.AddressFamily == AddressFamily.InterNetwork && address.ToString() == text
        && !Array.Exists(Special, special => special.Contains(address))
            ? address
            : throw new ClusterException($"{flag}: \"{text}\" is not an IPv4 address that other machines can reach");

    /// <summary>Only the usual form is accepted: .NET would also read <c>10.1/16</c> and octal numbers.</summary>
    private static IPNetwork Parse(ClusterRange range, string text)
    {
        if (!IPNetwork.TryParse(text, out var network) || network.BaseAddress.AddressFamily != AddressFamily.InterNetwork
            || network.ToString() != text)
            throw new ClusterException($"{range.Flag} must be an IPv4 network such as {range.Candidates.First()}, not \"{text}\"");
        var (min, max) = (range.MinPrefixLength, range.MaxPrefixLength);
        if (network.PrefixLength < min || network.PrefixLength > max)
            throw new ClusterException($"{range.Flag} must be {(min == max ? $"a /{min}" : $"between a /{min} and a /{max}")}, not {text}");
        if (Array.Exists(Special, special => Overlap(special, network)))
            throw new ClusterException(
                $"{range.Flag} {text} has reserved addresses; choose a private network such as {range.Candidates.First()}");
        return network;
    }

    private static IEnumerable<string> Count(int first, string pattern) =>
        Enumerable.Range(first, 10).Select(n => pattern.Replace("{0}", $"{n}", StringComparison.Ordinal));
}
