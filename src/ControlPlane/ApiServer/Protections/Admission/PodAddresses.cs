using System.Net;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>Network policies identify pods by their addresses, so a node may not report an address that belongs to another node.</summary>
internal static class PodAddresses
{
    public static async ValueTask CheckAsync(AdmissionAttributes a, string node, CancellationToken cancellationToken)
    {
        var (pod, objects) = (a.Object!.As<Pod>(), a.Context.Objects);
        foreach (var text in Of(pod).Except(Of(a.OldObject!.As<Pod>()), StringComparer.Ordinal))
        {
            if (!IPAddress.TryParse(text, out var address)) continue;
            var nodes = await objects.SnapshotAsync(objects.Resource("", "nodes"), cancellationToken);
            var own = nodes.Find("", node)?.As<Node>() ?? new Node();
            if (IsInRange(own, address) || own.AllowsAnyPodAddress) continue;
            // A stolen node can claim any address as its own. That must not block pods that have no range to take an address from.
            var hasRange = pod.Spec?.HostNetwork != true && own.Spec?.PodCIDRs is { Count: > 0 };
            if (nodes.Readable.Range().Where(n => n.Name != node).Select(n => n.As<Node>())
                .Any(other => IsInRange(other, address) || (hasRange && HasAddress(other, address))))
            {
                throw a.Forbidden($"node \"{node}\" cannot report the pod address {text}, which belongs to another node; "
                    + $"if the network plugin ignores podCIDRs, label the node with {WellKnownLabels.AnyPodAddress}=true");
            }
        }
    }

    private static IEnumerable<string?> Of(Pod pod) => [pod.Status?.PodIP, .. (pod.Status?.PodIPs ?? []).Select(a => a.Ip)];

    private static bool IsInRange(Node node, IPAddress address) =>
        (node.Spec?.PodCIDRs ?? []).Any(text => IPNetwork.TryParse(text, out var range) && range.Contains(address));

    private static bool HasAddress(Node node, IPAddress address) =>
        (node.Status?.Addresses ?? []).Any(a => IPAddress.TryParse(a.Address, out var parsed) && parsed.Equals(address));
}
