using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers;

/// <summary>A node as a provider sees it.</summary>
/// <param name="ProviderId">Empty if the node does not have one yet.</param>
/// <param name="Address">Its internal IP address; empty if it has not reported one.</param>
public sealed record CloudNode(string Name, string ProviderId, string Address)
{
    public static CloudNode Of(Node node) => new(node.Name, node.Spec?.ProviderID ?? "",
        node.InternalIPs.FirstOrDefault() ?? "");
}

public enum InstanceState
{
    /// <summary>The node does not run on a machine of this cloud, so it is left alone.</summary>
    Foreign,
    Running,
    ShutDown,
    Deleted,
}

/// <summary>The machine of a node. What is empty is not known, and does not change the node.</summary>
public sealed record CloudInstance(InstanceState State)
{
    public string ProviderId { get; init; } = "";

    public string InstanceType { get; init; } = "";

    public string Zone { get; init; } = "";

    public string Region { get; init; } = "";

    public IReadOnlyList<NodeAddress> Addresses { get; init; } = [];
}

/// <param name="Node">The name of the node that the route leads to.</param>
/// <param name="Cidr">The addresses of the node's pods.</param>
public sealed record CloudRoute(string Node, string Cidr);
