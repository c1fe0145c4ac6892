using System.Net;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Machinery.Cluster;

/// <summary>One machine of a cluster of <c>mk init</c> and <c>mk join</c>. It is one node, and perhaps a part of the control plane.
/// </summary>
public sealed record MachineSpec
{
    /// <summary>The port of every machine's balancer, on the loopback address.</summary>
    public const int BalancerPort = 6444;

    public const int AgentPort = 10260;

    /// <summary>Where the processes of a machine reach the API.</summary>
    public static string ServerUrl => $"https://127.0.0.1:{BalancerPort}";

    /// <summary>The name of its Node.</summary>
    public required string Name { get; init; }

    /// <summary>The IPv4 address at which the other machines reach it.</summary>
    public required string Address { get; init; }

    public bool IsControlPlane { get; init; }

    /// <summary>What keeps the processes running: <c>systemd</c>, or <c>shell</c> as with <c>mk up</c>.</summary>
    public string Supervisor { get; init => field = value ?? field; } = "shell";

    /// <summary>The version of MiniKube that has set the machine up, or has last upgraded it.</summary>
    public string Version { get; init => field = value ?? field; } = "";

    /// <summary>The store's members when this one joined, as <c>NAME=URL,…</c>. Null on the first machine, and on workers.</summary>
    public string? InitialCluster { get; init; }

    /// <summary>The resolver configuration for pods. Null for that of the machine.</summary>
    public string? ResolvConf { get; init; }

    /// <summary>The socket of a container runtime that the user runs, as <c>unix://PATH</c>. Null for our own containerd.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RuntimeEndpoint { get; init; }

    /// <summary>The same on all machines: <c>auto</c>, <c>vxlan</c>, or <c>none</c> for another CNI plugin.</summary>
    public string PodNetwork { get; init => field = value ?? field; } = "auto";

    /// <summary>The same on all machines: the networks from which Services of type LoadBalancer get their addresses.</summary>
    public IReadOnlyList<string> LoadBalancerPool { get; init => field = value ?? field; } = [];

    /// <summary>The same on all machines: Services of type LoadBalancer get the nodes' addresses. There is no pool then.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LoadBalancersOnNodes { get; init; }

    /// <summary>The same on all machines: further names and addresses in the certificates of the API servers.</summary>
    public IReadOnlyList<string> TlsSans { get; init => field = value ?? field; } = [];

    /// <summary>The same on all machines: an address for the API, which one machine of the control plane holds at a time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ApiAddress { get; init; }

    /// <summary>The same on all machines.</summary>
    public BackupSpec Backups { get; init => field = value ?? field; } = new();

    [JsonIgnore]
    public bool HasSystemd => Supervisor == "systemd";

    [JsonIgnore]
    public bool HasPodNetwork => PodNetwork != "none";

    /// <summary>The name of its store member, and of that process.</summary>
    [JsonIgnore]
    public string StoreName => $"store-{Name}";

    /// <exception cref="ClusterException">A value is not valid.</exception>
    internal void Validate(ClusterSpec cluster)
    {
        if (NameRules.Dns1123Subdomain(Name) is not null || Name.Length > 63 || IPAddress.TryParse(Name, out _))
            throw new ClusterException($"\"{Name}\" cannot be the name of a node; choose one with --name, of at most 63 lower-case "
                + "letters, digits, '-' and '.', that is not a number or an address");
        if (Pki.PkiPlan.ApiNames.Contains(Name) || (!IsControlPlane && TlsSans.Contains(Name)))
            throw new ClusterException($"\"{Name}\" is a name of the API servers; choose another for this machine with --name");
        var address = ClusterRanges.ParseHost("--address", Address);
        if (PodNetwork is not ("auto" or "vxlan" or "none"))
            throw new ClusterException($"--pod-network must be auto, vxlan or none, not \"{PodNetwork}\"");
        if (TlsSans.FirstOrDefault(name => !IsCertificateName(name)) is { } wrong)
            throw new ClusterException($"--tls-san must be a DNS name in lower case or an IP address, without a port, not \"{wrong}\"");
        if (ClusterRanges.Of(cluster).FirstOrDefault(r => IPNetwork.Parse(r.Get(cluster)).Contains(address)) is { } range)
            throw new ClusterException($"the address of this machine, {Address}, is in the cluster's {range.Flag} {range.Get(cluster)}");
        if (LoadBalancerPool.FirstOrDefault(pool => ClusterRanges.Of(cluster)
            .Any(r => ClusterRanges.Overlap(IPNetwork.Parse(r.Get(cluster)), IPNetwork.Parse(pool)))) is { } overlap)
            throw new ClusterException($"{AddressPools.Flag} {overlap} overlaps the network of pods or of Services");
        MachineApiAddress.Validate(this, cluster);
    }

    private static bool IsCertificateName(string name) => IPAddress.TryParse(name, out var address)
        ? string.Equals(address.ToString(), name, StringComparison.Ordinal)
        : NameRules.Dns1123Subdomain(name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name) is null;
}

/// <summary>The scheduled backups of the store.</summary>
public sealed record BackupSpec
{
    /// <summary><c>s3://BUCKET/PREFIX</c>. Null if backups stay in the state folder.</summary>
    public string? Url { get; init; }

    /// <summary>A duration such as <c>30m</c>. Null for the store's default.</summary>
    public string? Interval { get; init; }
}
