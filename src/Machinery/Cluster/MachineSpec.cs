using System.Text.Json.Serialization;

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

    /// <summary>Its IPv6 address; null unless the cluster has dual stack.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AddressV6 { get; init; }

    /// <summary>Where clients outside the cluster reach it: at most one address of each family, separated by a comma. Null if they use
    /// its own addresses.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ExternalAddresses { get; init; }

    public bool IsControlPlane { get; init; }

    /// <summary>What keeps the processes running: <c>systemd</c>, or <c>shell</c> as with <c>mk up</c>.</summary>
    public string Supervisor { get; init => field = value ?? field; } = "shell";

    /// <summary>The version of MiniKube that has set the machine up, or has last upgraded it.</summary>
    public string Version { get; init => field = value ?? field; } = "";

    /// <summary>The store's members when this one joined, as <c>NAME=URL,…</c>. Null on the first machine, and on workers.</summary>
    public string? InitialCluster { get; init; }

    /// <summary>The resolver configuration for pods. Null for that of the machine.</summary>
    public string? ResolvConf { get; init; }

    /// <summary>The kubelet's <c>--kube-reserved</c>. Null on the machines of releases that reserved nothing, which also keep the
    /// eviction thresholds of <c>mk up</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KubeReserved { get; init; }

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
}

/// <summary>The scheduled backups of the store.</summary>
public sealed record BackupSpec
{
    /// <summary><c>s3://BUCKET/PREFIX</c>. Null if backups stay in the state folder.</summary>
    public string? Url { get; init; }

    /// <summary>A duration such as <c>30m</c>. Null for the store's default.</summary>
    public string? Interval { get; init; }
}
