using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>Finds devices for the unallocated claims of one pod. It is made once for each scheduling cycle and asked once for each node.
/// It reserves nothing, and is thread-safe.</summary>
internal sealed class Allocator
{
    private readonly IReadOnlyList<ResourceClaim> _claims;
    private readonly SliceIndex _slices;
    private readonly Demand[][] _requests = [];
    private readonly Demand[] _wantingAll = [];
    private readonly AllocationOutcome? _invalid;

    public Allocator(IReadOnlyList<ResourceClaim> claims, Func<string, DeviceClass?> classes, SliceIndex slices, SelectorCache selectors)
    {
        (_claims, _slices) = (claims, slices);
        try
        {
            _requests = [.. claims.SelectMany((claim, i) => new ClaimReader(claim, i, classes, selectors).Requests())];
            _wantingAll = [.. _requests.SelectMany(demands => demands).Where(d => d.WantsAll)];
        }
        catch (AllocationException e)
        {
            _invalid = new AllocationOutcome(e.Verdict, e.Message);
        }
    }

    /// <summary>For each node. Zero means no limit.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromSeconds(10);

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public Func<Guid> NewShareId { get; init; } = Guid.NewGuid;

    /// <summary>Allocates all claims on the node, or none.</summary>
    public AllocationOutcome Allocate(Node node, AllocatedDevices allocated)
    {
        try
        {
            return _invalid ?? Search(node, allocated);
        }
        catch (AllocationException e)
        {
            return new AllocationOutcome(e.Verdict, e.Message);
        }
    }

    private AllocationOutcome Search(Node node, AllocatedDevices allocated)
    {
        var pools = _slices.PoolsOf(node);
        var assignment = new Assignment(DevicesOn(node, pools), allocated, new Deadline(Time, TimeLimit));
        foreach (var demand in _wantingAll)
        {
            RequireUsable(pools, node, demand);
            assignment.ResolveAll(demand);
        }

        RequireRoom(assignment);
        var search = new DeviceSearch(_requests, assignment);
        if (search.Meet(0)) return Allocated(search.Score, assignment.Picks, node.Name);

        var reason = new Explanation(_requests, assignment).Reason(search.Furthest);
        if (FirstUnusable(pools, node) is { } pool) reason += $" while a resource pool of {pool.Driver} is {pool.Problem(node)}";
        return new AllocationOutcome(AllocationVerdict.Unsatisfiable, reason);
    }

    private static PoolDevice[] DevicesOn(Node node, DevicePool[] pools) =>
        pools is [var only] ? only.DevicesOn(node) : [.. pools.SelectMany(p => p.DevicesOn(node))];

    private static DevicePool? FirstUnusable(DevicePool[] pools, Node node) => Array.Find(pools, p => p.Problem(node) is not null);

    /// <summary>"All devices" is undefined while a pool is incomplete or invalid.</summary>
    private void RequireUsable(DevicePool[] pools, Node node, Demand demand)
    {
        if (FirstUnusable(pools, node) is not { } pool) return;
        throw new AllocationException($"{Title(demand.Claim)}, request {demand.Name}: asks for all devices, "
            + $"but resource pool {pool.Driver}/{pool.Name} is {pool.Problem(node)}");
    }

    private void RequireRoom(Assignment assignment)
    {
        for (var claim = 0; claim < _claims.Count; claim++)
        {
            var least = 0L;
            foreach (var request in _requests)
            {
                if (request[0].Claim == claim) least += request is [var only] ? assignment.Count(only) : request.Min(assignment.Count);
            }

            if (least <= Assignment.MaxDevicesPerClaim) continue;
            throw new AllocationException(
                $"{Title(claim)}: number of requested devices {least} exceeds the claim limit of {Assignment.MaxDevicesPerClaim}");
        }
    }

    private AllocationOutcome Allocated(int score, List<Pick> picks, string nodeName) => new(score, () =>
        [.. _claims.Select((claim, i) => ResultBuilder.Build(claim, picks.FindAll(p => p.Demand.Claim == i), nodeName, NewShareId))]);

    private string Title(int claim) => $"claim {_claims[claim].Namespace}/{_claims[claim].Name}";
}
