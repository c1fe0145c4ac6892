using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What the spec and the status of a node say.</summary>
public static class NodeState
{
    extension(Node node)
    {
        public bool IsReady => node.ReadyStatus == "True";

        /// <summary><c>True</c>, <c>False</c> or <c>Unknown</c>.</summary>
        public string ReadyStatus => node.Status?.Conditions?.FirstOrDefault(c => c.Type == "Ready")?.Status ?? "Unknown";

        /// <summary>Whether it is about to be removed, so that load balancers should send it no new connections.</summary>
        public bool IsBeingRemoved =>
            node.IsBeingDeleted || node.Spec?.Taints?.Any(taint => taint.Key == "ToBeDeletedByClusterAutoscaler") == true;

        /// <summary>The networks of the node's pods, one for each address family. Empty until they are allocated.</summary>
        public IReadOnlyList<string> PodCidrs =>
            node.Spec?.PodCIDRs is { Count: > 0 } all ? all : node.Spec?.PodCIDR is { Length: > 0 } one ? [one] : [];

        /// <summary>Whether the node's network plugin ignores <c>podCIDRs</c>.</summary>
        public bool AllowsAnyPodAddress => node.Labels.GetValueOrDefault(WellKnownLabels.AnyPodAddress) == "true";

        /// <summary>An administrator has confirmed that the machine is off, so that its pods and volumes can move.</summary>
        public bool IsOutOfService => node.Spec?.Taints?.Any(t => t.Key == Taints.OutOfService) == true;

        public IEnumerable<string> InternalIPs => (node.Status?.Addresses ?? []).Where(a => a.Type == "InternalIP").Select(a => a.Address);

        public IEnumerable<string> ExternalIPs => (node.Status?.Addresses ?? []).Where(a => a.Type == "ExternalIP").Select(a => a.Address);

        /// <summary>Where clients outside the cluster reach the node: its external addresses, and the internal ones of other families.
        /// </summary>
        public IEnumerable<string> PublishedIPs =>
            node.ExternalIPs.Concat(node.InternalIPs.ExceptBy(node.ExternalIPs.Select(IpFamily.Of), IpFamily.Of));
    }
}
