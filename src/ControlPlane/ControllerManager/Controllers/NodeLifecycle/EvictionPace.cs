using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;

/// <summary>How fast pods are evicted from the unhealthy nodes of a zone. If most of its nodes seem to have failed, the cause is probably
/// on the side of the control plane, and evicting everything would do harm. A zone that has failed completely is evacuated at the normal
/// rate, unless all others have failed too.</summary>
public sealed record EvictionPace(double NodesPerSecond)
{
    private const string ExcludeLabel = "node.kubernetes.io/exclude-disruption";

    /// <summary>Nodes without these labels form one zone.</summary>
    public static (string Region, string Zone) ZoneOf(Node node) =>
        (Label(node, "region", WellKnownLabels.Region), Label(node, "zone", WellKnownLabels.Zone));

    /// <summary>The deprecated label takes precedence.</summary>
    private static string Label(Node node, string deprecated, string label) =>
        node.Labels.GetValueOrDefault($"failure-domain.beta.kubernetes.io/{deprecated}") ?? node.Labels.GetValueOrDefault(label, "");

    /// <summary>Whether the node counts for the health of its zone.</summary>
    public static bool Counts(Node node) => !node.Labels.ContainsKey(ExcludeLabel);

    public static bool AllZonesAreDown(IReadOnlyCollection<Node> nodes) => nodes.Any(Counts) && !nodes.Any(n => n.IsReady && Counts(n));

    /// <summary>The pace in the zone of <paramref name="node"/>, provided that not all zones are down.</summary>
    public static EvictionPace For(Node node, IReadOnlyCollection<Node> nodes, ControllerManagerOptions options)
    {
        var zone = ZoneOf(node);
        var members = nodes.Where(n => Counts(n) && ZoneOf(n) == zone).ToList();
        var (total, notReady) = (members.Count, members.Count(n => !n.IsReady));
        if (notReady == total || notReady <= 2 || (double)notReady / total < options.UnhealthyZoneThreshold)
            return new EvictionPace(options.NodeEvictionRate);
        return new EvictionPace(total > options.LargeClusterSizeThreshold ? options.SecondaryNodeEvictionRate : 0);
    }

    public bool Stopped => NodesPerSecond <= 0;

    /// <summary>The time between two nodes.</summary>
    public TimeSpan Pause => Stopped ? TimeSpan.MaxValue : TimeSpan.FromSeconds(1 / NodesPerSecond);
}
