using System.CommandLine;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The options of <c>mk up</c> for the cluster's networks and its way to registries.</summary>
internal sealed class NetworkOptions
{
    private const string NoMirror = "none";

    private readonly Option<string?> _nodes = Cidr("--node-cidr", "nodes and load balancers, a /24", new ClusterSpec().NodeCidr);
    private readonly Option<string?> _pods = Cidr("--pod-cidr", "pods", ClusterNetwork.PodCidr, "--pod-network-cidr", "--cluster-cidr");
    private readonly Option<string?> _services = Cidr("--service-cidr", "Services", ClusterNetwork.ServiceCidr);
    private readonly Option<string[]> _mirrors = new("--registry-mirror")
    {
        Description = $"mirror of Docker Hub, or of another registry; can be repeated, and `{NoMirror}` removes all",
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
        RegistryMirrors = result.GetValue(_mirrors) switch
        {
            null or [] => spec.RegistryMirrors,
            [NoMirror] => null,
            var mirrors => mirrors,
        },
    };

    private static Option<string?> Cidr(string name, string of, string usual, params string[] aliases) =>
        new(name, aliases) { Description = $"network of {of} (default {usual}, or another if that is in use)", HelpName = "CIDR" };
}
