using System.Net;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>Agents of different versions exchange these as numbers, so a new kind goes at the end.</summary>
public enum TrialKind
{
    /// <summary>Opens a TCP connection, and closes it.</summary>
    Connect,

    /// <summary>Asks a DNS server for the address of the Service <c>kubernetes</c>.</summary>
    Lookup,

    /// <summary>Fails if a program of the machine listens at the address.</summary>
    FreePort,

    /// <summary>Asks a DNS server a question that it has to forward: the name servers of the root zone.</summary>
    Forward,

    /// <summary>Connects to a port that is probably closed. A refusal passes, because it has come from the other end.</summary>
    Knock,
}

/// <summary>Something that a node tries, to show that it works.</summary>
/// <param name="Pod">The UID of the pod in whose network it is tried; null for the node's own network.</param>
public sealed record Trial(TrialKind Kind, string Address, int Port, string? Pod = null)
{
    /// <summary>The failure if packets are dropped, as by a network policy.</summary>
    public const string NoResponse = "no response";

    /// <summary>The failure if the sender has no route to the address.</summary>
    public const string NoRoute = "no route";

    /// <summary>A node runs no more trials than this for one request.</summary>
    public const int MaxPerNode = 512;

    /// <summary>The UID of the pod that has the address; null if there is none. The trial counts only while that pod runs.</summary>
    public string? Target { get; init; }

    /// <summary>Knocks at the port of the discard protocol.</summary>
    public static Trial OfPod(string address, string? uid) => new(TrialKind.Knock, address, 9) { Target = uid };

    public static Trial OfDns(ClusterSpec spec) => new(TrialKind.Lookup, spec.ClusterDns, 53);

    public static Trial OfUpstream(ClusterSpec spec) => OfDns(spec) with { Kind = TrialKind.Forward };

    /// <summary>The same question for each server in this machine's <c>/etc/resolv.conf</c>.</summary>
    public static IEnumerable<Trial> OfOwnNameServers() =>
        NameServers.Read().Addresses.Distinct().Select(server => new Trial(TrialKind.Forward, server.ToString(), 53));

    /// <summary>Connects to the Service <c>kubernetes</c>, which every cluster has.</summary>
    public static Trial OfService(ClusterSpec spec) => new(TrialKind.Connect, spec.KubernetesService, 443);

    /// <summary>Whether an agent does this for others. Every node may ask, so it tries only the cluster's own addresses.</summary>
    internal bool IsWithin(ClusterSpec spec, IEnumerable<KnownMachine> machines)
    {
        if (((Trial[])[OfDns(spec), OfUpstream(spec), OfService(spec)]).Contains(this with { Pod = null })) return true;
        if (this == OfPod(Address, Target))
            return IPAddress.TryParse(Address, out var podAddress) && IPNetwork.Parse(spec.PodCidr).Contains(podAddress);
        return this is { Pod: null, Kind: TrialKind.Connect or TrialKind.FreePort } && IPAddress.TryParse(Address, out var address)
            && (machines.Any(m => m.Address == Address) || Address == spec.Machine!.ApiAddress
                || spec.Machine.LoadBalancerPool.Any(p => IPNetwork.Parse(p).Contains(address)));
    }
}
