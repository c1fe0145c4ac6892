using System.Text.Json.Nodes;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Extended resources. The numbers of a device plugin take precedence over those of an administrator.</summary>
public sealed partial class NodeAgent
{
    /// <summary>Counts the devices of plugins, given the status that the API server has.</summary>
    public Func<NodeStatus?, IReadOnlyList<DeviceCount>> CountDevices { get; init; } = _ => [];

    private bool HasOtherResources(NodeStatus? seen)
    {
        var devices = CountDevices(seen);
        return seen is null || !devices.All(count => NodeBuilder.Shows(seen, count))
            || NodeBuilder.ExtendedChanges(settings, seen).ExceptBy(devices.Select(d => d.Resource), change => change.Name).Any();
    }

    private void AddExtendedResources(JsonNode patch)
    {
        var seen = _node?.Status;
        foreach (var (name, amount) in NodeBuilder.ExtendedChanges(settings, seen)) patch["allocatable"]![name] = amount;
        foreach (var (name, capacity, healthy) in CountDevices(seen))
        {
            patch["capacity"]![name] = Amount.FromUnits(capacity).Text;
            patch["allocatable"]![name] = Amount.FromUnits(healthy).Text;
        }
    }
}
