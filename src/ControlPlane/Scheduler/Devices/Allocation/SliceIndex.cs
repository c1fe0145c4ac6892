using System.Collections.Immutable;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>The ResourceSlices of a cluster, grouped into pools and indexed by node. Immutable; a change rebuilds one pool.</summary>
internal sealed class SliceIndex
{
    private readonly ImmutableDictionary<string, string> _poolOfSlice;
    private readonly ImmutableDictionary<string, DevicePool> _pools;
    private readonly ImmutableDictionary<string, DevicePool[]> _byNode;
    private readonly DevicePool[] _forAnyNode;

    private SliceIndex(
        ImmutableDictionary<string, string> poolOfSlice, ImmutableDictionary<string, DevicePool> pools,
        ImmutableDictionary<string, DevicePool[]> byNode) =>
        (_poolOfSlice, _pools, _byNode, _forAnyNode) = (poolOfSlice, pools, byNode, byNode.GetValueOrDefault(DevicePool.AnyNode, []));

    public static SliceIndex Empty { get; } = new(
        ImmutableDictionary<string, string>.Empty, ImmutableDictionary<string, DevicePool>.Empty,
        ImmutableDictionary<string, DevicePool[]>.Empty);

    /// <summary>Adds the slice, or replaces the one with its name.</summary>
    public SliceIndex With(ResourceSlice slice)
    {
        if (slice.Spec is not { Pool: { } pool } spec) return Without(slice);
        var id = $"{spec.Driver}/{pool.Name}";
        var index = _poolOfSlice.GetValueOrDefault(slice.Name) == id ? this : Without(slice);
        return index.WithPool(id, [.. OtherSlices(id, slice), new PoolSlice(slice.Name, spec)], _poolOfSlice.SetItem(slice.Name, id));
    }

    public SliceIndex Without(ResourceSlice slice) =>
        _poolOfSlice.TryGetValue(slice.Name, out var id) ? WithPool(id, OtherSlices(id, slice), _poolOfSlice.Remove(slice.Name)) : this;

    /// <summary>The pools that the node can reach, in the order in which they are tried.</summary>
    public DevicePool[] PoolsOf(Node node)
    {
        var local = _byNode.GetValueOrDefault(node.Name, []);
        return _forAnyNode.Length == 0 ? local : InOrder(local.Union(_forAnyNode.Where(p => p.Reaches(node))));
    }

    /// <summary>Pools with binding conditions come last, because pods have to wait for their devices.</summary>
    private static DevicePool[] InOrder(IEnumerable<DevicePool> pools) =>
        [.. pools.OrderBy(p => p.HasBindingConditions).ThenBy(p => p.Driver, StringComparer.Ordinal)
            .ThenBy(p => p.Name, StringComparer.Ordinal)];

    private PoolSlice[] OtherSlices(string id, ResourceSlice slice) =>
        Array.FindAll(_pools.GetValueOrDefault(id)?.Slices ?? [], s => s.Name != slice.Name);

    private SliceIndex WithPool(string id, PoolSlice[] slices, ImmutableDictionary<string, string> poolOfSlice)
    {
        var (old, byNode) = (_pools.GetValueOrDefault(id), _byNode);
        foreach (var node in old?.NodeNames ?? [])
            byNode = byNode[node] is [_] ? byNode.Remove(node) : byNode.SetItem(node, Array.FindAll(byNode[node], p => p != old));
        if (slices.Length == 0) return new(poolOfSlice, _pools.Remove(id), byNode);

        var pool = new DevicePool(slices);
        foreach (var node in pool.NodeNames) byNode = byNode.SetItem(node, InOrder(byNode.GetValueOrDefault(node, []).Append(pool)));
        return new(poolOfSlice, _pools.SetItem(id, pool), byNode);
    }
}
