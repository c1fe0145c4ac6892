using System.Collections.ObjectModel;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>The slices that a driver has published under one pool name. Only those of the newest generation count.</summary>
internal sealed class DevicePool
{
    /// <summary>Stands in <see cref="NodeNames"/> for devices that are not tied to a node by name.</summary>
    public const string AnyNode = "";

    private readonly PoolSlice[] _current;
    private readonly PoolDevice[] _devices = [];
    private readonly NodeReach[] _reaches;
    private readonly long _expectedSlices;
    private readonly string? _invalid;

    public DevicePool(PoolSlice[] slices)
    {
        var generation = slices.Max(s => s.Spec.Pool!.Generation);
        _current = [.. slices.Where(s => s.Spec.Pool!.Generation == generation).OrderBy(s => s.Name, StringComparer.Ordinal)];
        var first = _current[0].Spec;
        (Slices, Driver, Name, _expectedSlices) = (slices, first.Driver, first.Pool!.Name, first.Pool.ResourceSliceCount);
        _reaches = [.. _current.SelectMany(s => s.Reach).Distinct()];
        NodeNames = [.. _reaches.Select(r => r.NodeName ?? AnyNode).Distinct()];
        if (_current.Length < _expectedSlices) return;

        _devices = [.. _current.SelectMany(s => (s.Spec.Devices ?? []).Select(device => new PoolDevice(s.Spec, device)))];
        HasBindingConditions = _devices.Any(d => d.Spec.BindingConditions is { Count: > 0 });
        _invalid = Duplicate(_devices.Select(d => d.Spec.Name)) is { } name ? $"duplicate device name {name}" : LinkCounters();
    }

    public string Driver { get; }

    public string Name { get; }

    /// <summary>Of all generations.</summary>
    public PoolSlice[] Slices { get; }

    public string[] NodeNames { get; }

    public bool HasBindingConditions { get; }

    public bool Reaches(Node node) => Array.Exists(_reaches, r => r.Includes(node));

    /// <summary>Why the node cannot use the pool, in words that follow "the pool is"; null if it can.</summary>
    public string? Problem(Node node)
    {
        // Kubernetes also accepts a pool in which each node counts only its own slices.
        if (_current.Length != _expectedSlices && SlicesReaching(node) != _expectedSlices) return "currently being updated";
        return _invalid is null ? null : $"currently invalid ({_invalid})";
    }

    /// <param name="node">A node that the pool reaches.</param>
    public PoolDevice[] DevicesOn(Node node)
    {
        if (Problem(node) is not null) return [];
        return _reaches.Length == 1 ? _devices : Array.FindAll(_devices, d => d.Reach.Includes(node));
    }

    private static string? Duplicate(IEnumerable<string> names)
    {
        var seen = new HashSet<string>();
        return names.FirstOrDefault(name => !seen.Add(name));
    }

    private int SlicesReaching(Node node) => _current.Count(s => s.Reaches(node));

    /// <summary>Connects the devices with the counters that they consume. Returns why that is impossible, or null.</summary>
    private string? LinkCounters()
    {
        var declared = _current.SelectMany(s => s.Spec.SharedCounters ?? []).ToList();
        if (Duplicate(declared.Select(s => s.Name)) is { } duplicate) return $"duplicate counter set name {duplicate}";
        var sets = declared.ToDictionary(
            s => s.Name, s => s.Counters?.ToDictionary(c => c.Key, c => new SharedCounter(c.Key, c.Value.Value?.NanoValue ?? 0)) ?? []);
        foreach (var device in _devices)
        {
            foreach (var consumption in device.Spec.ConsumesCounters ?? [])
            {
                if (!sets.TryGetValue(consumption.CounterSet, out var set)) return $"counter set {consumption.CounterSet} not found";
                foreach (var (name, amount) in consumption.Counters ?? ReadOnlyDictionary<string, Counter>.Empty)
                {
                    if (!set.TryGetValue(name, out var counter)) return $"counter {name} not found in counter set {consumption.CounterSet}";
                    device.Counters = [.. device.Counters, new CounterUse(counter, amount.Value?.NanoValue ?? 0)];
                    counter.Consumers.Add(device);
                }
            }
        }

        return null;
    }
}

/// <summary>What the allocator keeps of a ResourceSlice.</summary>
internal sealed record PoolSlice(string Name, ResourceSliceSpec Spec)
{
    public IEnumerable<NodeReach> Reach => Spec.PerDeviceNodeSelection == true
        ? (Spec.Devices ?? []).Select(NodeReach.Of)
        : [NodeReach.Of(Spec)];

    public bool Reaches(Node node) => Reach.Any(r => r.Includes(node));
}

/// <summary>The nodes from which a device can be used.</summary>
internal readonly record struct NodeReach(string? NodeName, NodeSelector? Selector, bool AllNodes)
{
    public static NodeReach Of(ResourceSliceSpec slice) => new(slice.NodeName, slice.NodeSelector, slice.AllNodes == true);

    public static NodeReach Of(Device device) => new(device.NodeName, device.NodeSelector, device.AllNodes == true);

    public bool Includes(Node node) => AllNodes || NodeName == node.Name || Selector?.NodeSelectorTerms.Any(t => t.Matches(node)) == true;
}
