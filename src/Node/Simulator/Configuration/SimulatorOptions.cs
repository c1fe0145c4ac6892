using System.Net;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Simulator.Configuration;

/// <summary>The flags of <c>mk-simulator</c>.</summary>
public sealed record SimulatorOptions
{
    /// <summary>Twice the size of the largest cluster that Kubernetes supports.</summary>
    public const int MaxNodes = 10_000;

    /// <summary>Leaves room for a hyphen and a number in a label value.</summary>
    private const int MaxPoolLength = 57;

    [Flag("kubeconfig", "Path to the kubeconfig file of an administrator. By default, the simulator impersonates each node with it.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("as", "The user to impersonate for what is not the work of a node, such as provisioning volumes.")]
    public string As { get; init; } = "";

    [Flag("as-group", "The group of that user.")]
    public string AsGroup { get; init; } = "";

    [Flag("nodes", "The number of nodes to register.")]
    public int Nodes { get; init; } = 1;

    [Flag("pool", "Nodes are named POOL-1, POOL-2 and so on. Every Node with the label simulator.mk.dev/pool=POOL is simulated.")]
    public string Pool { get; init; } = "simulated";

    /// <summary>There is only one, because HttpClient would send several as a single value.</summary>
    [Flag("node-group", "The group of the nodes. Choose another one for an API server without the Node authorizer.")]
    public string NodeGroup { get; init; } = "system:nodes";

    [Flag("capacity", "Resources of each node, such as cpu=4,nvidia.com/gpu=1. The defaults are cpu=32,memory=128Gi,pods=110.")]
    public IReadOnlyList<string> Capacity { get; init; } = [];

    [Flag("gpus", "GPUs of each node, such as 8 or count=8,model=A100,memory=80Gi,linked=4. Add resource=NAME for an extended resource.")]
    public string Gpus { get; init; } = "none";

    [Flag("node-cidr", "The IPv4 range for the addresses of the nodes. Nothing listens on them.")]
    public string NodeCidr { get; init; } = "198.18.0.0/16";

    [Flag("cluster-cidr", "If set, each node registers with a part of this range for its pods. Otherwise the cluster allocates it.")]
    public string ClusterCidr { get; init; } = "";

    [Flag("node-cidr-mask-size", "Mask size of a node's part of the IPv4 range in --cluster-cidr.")]
    public int NodeCidrMaskSize { get; init; } = 24;

    [Flag("remove-not-ready-taint", "Remove the not-ready taint from new nodes, without waiting for the node lifecycle controller.")]
    public bool RemoveNotReadyTaint { get; init; }

    [Flag("lease-interval", "How often each node renews its Lease.")]
    public TimeSpan LeaseInterval { get; init; } = TimeSpan.FromSeconds(10);

    [Flag("share-connection",
        "All nodes share one connection and one watch of pods. If false, each has its own and speaks protobuf, like a kubelet.")]
    public bool ShareConnection { get; init; } = true;

    [Flag("node-ca-cert-file", "A CA that the API server trusts. Each node gets a client certificate from it, and is not impersonated.")]
    public string NodeCaCertFile { get; init; } = "";

    [Flag("node-ca-key-file", "The private key of --node-ca-cert-file.")]
    public string NodeCaKeyFile { get; init; } = "";

    [Flag("default-storage-class", "If set, a default StorageClass of this name is created, unless the cluster has one.")]
    public string DefaultStorageClass { get; init; } = "";

    /// <summary>What each new node registers with, besides the annotation of a kubelet.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> NodeAnnotations { get; init; } = [];

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    /// <summary>The first error in the options, or null.</summary>
    public string? Validate()
    {
        if (Kubeconfig.Length == 0) return "--kubeconfig is required";
        if (Nodes is < 0 or > MaxNodes)
            return FormattableString.Invariant($"the number of nodes must be between 0 and {MaxNodes}, not {Nodes}");
        if ((AsGroup.Length > 0) != (As.Length > 0)) return "--as and --as-group must be given together";
        if ((NodeCaCertFile.Length > 0) != (NodeCaKeyFile.Length > 0))
            return "--node-ca-cert-file and --node-ca-key-file must be given together";
        if (NodeCaCertFile.Length > 0 && ShareConnection)
            return "--node-ca-cert-file requires --share-connection=false, because a certificate belongs to a connection";
        if (NameRules.Dns1123Label(Pool) is { } pool) return $"--pool: {pool}";
        if (Pool.Length > MaxPoolLength) return FormattableString.Invariant($"--pool: must be no more than {MaxPoolLength} characters");
        if (Capacity.FirstOrDefault(text => Resource(text) is null) is { } resource)
            return $"--capacity: \"{resource}\" must be a resource and a quantity, such as cpu=4";
        if (LeaseInterval <= TimeSpan.Zero || LeaseInterval > TimeSpan.FromHours(1))
            return "--lease-interval must be greater than 0 and at most 1h";
        if (DefaultStorageClass.Length > 0 && NameRules.Dns1123Subdomain(DefaultStorageClass) is { } name)
            return $"--default-storage-class: {name}";
        return SimulatedGpus.Validate(Gpus) ?? ValidateAddresses();
    }

    /// <summary>An entry of <see cref="Capacity"/>, or null if it is not valid.</summary>
    internal static (string Name, Quantity Amount)? Resource(string text) =>
        text.Split('=', 2) is [var name, var amount] && NameRules.QualifiedName(name) is null
        && Quantity.TryParse(amount, out var quantity) && quantity.Sign >= 0
            ? (name, quantity)
            : null;

    private string? ValidateAddresses()
    {
        if (!IPNetwork.TryParse(NodeCidr, out var network) || IpFamily.Of(network) != IpFamily.V4)
            return $"--node-cidr: \"{NodeCidr}\" is not an IPv4 CIDR";
        if ((1L << (32 - network.PrefixLength)) - 2 < Nodes) return $"--node-cidr: {NodeCidr} is too small for the nodes";
        if (ClusterCidr.Length > 0 && IpFamily.ValidateCidrs(ClusterCidr) is { } problem) return $"--cluster-cidr: {problem}";
        return NodeCidrMaskSize is < 8 or > 30 ? "--node-cidr-mask-size must be between 8 and 30" : null;
    }
}
