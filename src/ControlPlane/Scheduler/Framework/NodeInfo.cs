using System.Collections.Immutable;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>A node with its pods and the sums of their requests. It is immutable, so that a snapshot is a list of references.</summary>
public sealed record NodeInfo
{
    public const string OldZoneLabel = "failure-domain.beta.kubernetes.io/zone";
    public const string OldRegionLabel = "failure-domain.beta.kubernetes.io/region";

    private static readonly Dictionary<string, long> NoImages = [];

    private NodeInfo(string name) => Name = name;

    public string Name { get; }

    /// <summary>Null if there are pods on the node but the node itself is unknown.</summary>
    public Node? Node { get; private init; }

    /// <summary>The sizes of the images on the node, by name.</summary>
    public IReadOnlyDictionary<string, long> Images { get; private init; } = NoImages;

    public ResourceAmounts Allocatable { get; private init; } = ResourceAmounts.None;

    public PodSet Pods { get; private init; } = PodSet.Empty;

    /// <summary>The pods with affinity or anti-affinity.</summary>
    public PodSet PodsWithAffinity { get; private init; } = PodSet.Empty;

    /// <summary>The pods with host ports.</summary>
    public PodSet PodsWithPorts { get; private init; } = PodSet.Empty;

    /// <summary>The pods with persistent volume claims or inline disks.</summary>
    public PodSet PodsWithClaims { get; private init; } = PodSet.Empty;

    public ResourceAmounts Requested { get; private init; }

    public ResourceAmounts NonZeroRequested { get; private init; }

    public IReadOnlyDictionary<string, string> Labels => Node?.Labels ?? ImmutableDictionary<string, string>.Empty;

    // The next five are read for every node that is compared. They are copies, because following references to them took longer than
    // the plugins themselves.
    public ImmutableArray<Taint> Taints { get; private init; } = [];

    public bool IsUnschedulable { get; private init; }

    public int PodCount { get; private init; }

    /// <summary>Null if the node has no zone label.</summary>
    public string? Zone { get; private init; }

    public bool HasHostname { get; private init; }

    /// <summary>The region and zone by which a snapshot orders the nodes.</summary>
    internal (string Region, string Zone) Location => (
        Labels.GetValueOrDefault(OldRegionLabel) ?? Labels.GetValueOrDefault(WellKnownLabels.Region, ""),
        Labels.GetValueOrDefault(OldZoneLabel) ?? Zone ?? "");

    // The totals are copied, because filters and scores read them for every node.
    private ResourceSum Requests { get; init => (field, Requested) = (value, value.Total); } = ResourceSum.Zero;

    private ResourceSum NonZeroRequests { get; init => (field, NonZeroRequested) = (value, value.Total); } = ResourceSum.Zero;

    public static NodeInfo Empty(string name) => new(name);

    /// <exception cref="FormatException">A quantity of the node is invalid.</exception>
    public static NodeInfo Of(Node node, params PodInfo[] pods) =>
        pods.Aggregate(Empty(node.Name).With(node), (info, pod) => info.With(pod));

    public NodeInfo With(Node? node) => this with
    {
        Node = node,
        Images = ImagesOf(node),
        Allocatable = ResourceAmounts.Of(node?.Status?.Allocatable),
        Taints = [.. node?.Spec?.Taints ?? []],
        IsUnschedulable = node?.Spec?.Unschedulable == true,
        Zone = node?.Labels.GetValueOrDefault(WellKnownLabels.Zone),
        HasHostname = node?.Labels.ContainsKey(WellKnownLabels.Hostname) == true,
    };

    /// <summary>The node with this pod, which replaces an earlier state of the same pod.</summary>
    public NodeInfo With(PodInfo pod)
    {
        var others = Without(pod.Uid);
        return others with
        {
            Pods = others.Pods.With(pod),
            PodCount = others.PodCount + 1,
            PodsWithAffinity = pod.HasAffinity ? others.PodsWithAffinity.With(pod) : others.PodsWithAffinity,
            PodsWithPorts = pod.Ports.Count > 0 ? others.PodsWithPorts.With(pod) : others.PodsWithPorts,
            PodsWithClaims = pod.HasStorage ? others.PodsWithClaims.With(pod) : others.PodsWithClaims,
            Requests = others.Requests.Plus(pod.Requests),
            NonZeroRequests = others.NonZeroRequests.Plus(pod.NonZeroRequests),
        };
    }

    /// <summary>The node without the pod with this uid, or the same node if there is none.</summary>
    public NodeInfo Without(string uid)
    {
        if (Pods.Find(uid) is not { } gone) return this;
        return this with
        {
            Pods = Pods.Without(uid),
            PodCount = PodCount - 1,
            PodsWithAffinity = gone.HasAffinity ? PodsWithAffinity.Without(uid) : PodsWithAffinity,
            PodsWithPorts = gone.Ports.Count > 0 ? PodsWithPorts.Without(uid) : PodsWithPorts,
            PodsWithClaims = gone.HasStorage ? PodsWithClaims.Without(uid) : PodsWithClaims,
            Requests = Requests.Minus(gone.Requests),
            NonZeroRequests = NonZeroRequests.Minus(gone.NonZeroRequests),
        };
    }

    public bool HasFree(IReadOnlyList<HostPort> wanted) =>
        PodsWithPorts.Count == 0 || !HostPort.AnyConflict(wanted, PodsWithPorts.SelectMany(p => p.Ports));

    private static Dictionary<string, long> ImagesOf(Node? node)
    {
        if (node?.Status?.Images is not { Count: > 0 } images) return NoImages;
        var sizes = new Dictionary<string, long>(images.Count * 2, StringComparer.Ordinal);
        foreach (var image in images)
        {
            foreach (var name in image.Names ?? []) sizes[name] = image.SizeBytes ?? 0;
        }

        return sizes;
    }
}
