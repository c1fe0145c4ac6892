using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The options of <c>mk up</c> for the cluster's networks and its way to registries.</summary>
internal sealed class NetworkOptions
{
    private readonly Option<string?> _nodes = Cidr("--node-cidr", "nodes and load balancers, a /24", new ClusterSpec().NodeCidr);
    private readonly Option<string?> _pods = Cidr("--pod-cidr", "pods", ClusterNetwork.PodCidr, "--pod-network-cidr", "--cluster-cidr");
    private readonly Option<string?> _services = Cidr("--service-cidr", "Services", ClusterNetwork.ServiceCidr);
    private readonly Option<string[]> _mirrors = new("--registry-mirror")
    {
        Description = "mirror of Docker Hub, or of another registry; adds to the earlier ones, "
            + "`[REGISTRY=]URL-` removes one, and `none` all",
        HelpName = "[REGISTRY=]URL",
    };

    public IEnumerable<Option> All => [_nodes, _pods, _services, _mirrors];

    /// <summary>Those of <c>mk init</c>, whose nodes have the addresses of their machines.</summary>
    public IEnumerable<Option> OfMachines => [_pods, _services, _mirrors];

    /// <summary>The flags of the networks that the user has chosen.</summary>
    public IReadOnlyCollection<string> Given(ParseResult result) =>
        [.. new[] { _nodes, _pods, _services }.Where(option => result.GetValue(option) is not null).Select(option => option.Name)];

    public ClusterSpec Apply(ParseResult result, ClusterSpec spec) => spec with
    {
        NodeCidr = result.GetValue(_nodes) ?? spec.NodeCidr,
        PodCidr = result.GetValue(_pods) ?? spec.PodCidr,
        ServiceCidr = result.GetValue(_services) ?? spec.ServiceCidr,
        RegistryMirrors = MergeMirrors(spec.RegistryMirrors, result.GetValue(_mirrors)),
    };

    /// <returns>Null for none.</returns>
    public static IReadOnlyList<string>? MergeMirrors(IReadOnlyList<string>? saved, IReadOnlyList<string>? values)
    {
        if (values is null or [])
            return saved;

        var mirrors = ListChange.Apply(saved, values, MirrorNames.Names);
        return mirrors.Count > 0 ? mirrors : null;
    }

    private static Option<string?> Cidr(string name, string of, string usual, params string[] aliases) =>
        new(name, aliases) { Description = $"network of {of} (default {usual}, or another if that is in use)", HelpName = "CIDR" };
}
