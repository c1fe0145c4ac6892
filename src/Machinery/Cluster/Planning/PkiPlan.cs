using System.Net;

namespace MiniKube.Machinery.Cluster.Planning;

/// <param name="Addresses">Where its kubelet is reached.</param>
public sealed record PkiNode(string Name, IReadOnlyList<string> Addresses);

/// <summary>Which certificates a cluster needs, and for which names and addresses.</summary>
public sealed record PkiPlan
{
    /// <summary>The URL of the API in the kubeconfigs.</summary>
    public required string ServerUrl { get; init; }

    /// <summary>Names and addresses of the API servers and their load balancer.</summary>
    public required IReadOnlyList<string> ApiServerNames { get; init; }

    /// <summary>Names and addresses of the members of the store.</summary>
    public required IReadOnlyList<string> StoreNames { get; init; }

    public required IReadOnlyList<PkiNode> Nodes { get; init; }

    /// <summary>The address at which pods reach the API.</summary>
    public string KubernetesService { get; init; } = ClusterNetwork.KubernetesService;

    /// <summary>The DNS names that the API servers of every cluster have.</summary>
    public static IReadOnlyList<string> ApiNames { get; } =
        ["localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc", $"kubernetes.default.svc.{ClusterNetwork.ClusterDomain}"];

    /// <summary>Separates DNS names from IP addresses.</summary>
    public static (IReadOnlyList<string> Dns, IReadOnlyList<IPAddress> Ips) Split(IEnumerable<string> names)
    {
        var all = names.Distinct(StringComparer.Ordinal).ToList();
        return ([.. all.Where(n => !IPAddress.TryParse(n, out _))],
            [.. all.Where(n => IPAddress.TryParse(n, out _)).Select(IPAddress.Parse)]);
    }
}
