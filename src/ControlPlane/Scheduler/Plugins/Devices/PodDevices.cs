using System.Collections.Concurrent;
using MiniKube.ControlPlane.Scheduler.Devices;
using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Devices;

/// <summary>The claims of a pod, and what one scheduling attempt has found out about them.</summary>
internal sealed class PodDevices(PodInfo pod, ClusterSnapshot snapshot, Func<IReadOnlyList<ResourceClaim>, Allocator> allocatorFor)
{
    private ConcurrentDictionary<string, NodeClaims>? _searches;
    private NodeClaims? _wholeSearch;

    public Pod Pod { get; } = AsPod(pod);

    public ClusterSnapshot Snapshot => snapshot;

    public List<ResourceClaim> Allocated { get; } = [];

    public List<ResourceClaim> Unallocated { get; } = [];

    /// <summary>The pod's extended resources that a class provides, sorted by name.</summary>
    public required (string Resource, string Class)[] Extended { get; init; }

    /// <inheritdoc cref="DynamicResources.UsageOf"/>
    public required Func<string, NodeInfo, (long Used, long Total)> CountDevices { get; init; }

    /// <summary>A claim that stands in the pod's way, and that PostFilter may release.</summary>
    public ResourceClaim? Obstacle { get; private set; }

    /// <summary>Whether PreFilter has rejected the pod.</summary>
    public bool IsRejected { get; set; }

    /// <summary>By node. Null unless a claim has a prioritized list.</summary>
    public ConcurrentDictionary<string, long>? Scores { get; private set; }

    /// <summary>What the claims that are already allocated add to the score of a node on which others have to be.</summary>
    public int ScoreOfAllocated { get; private set; }

    /// <summary>What Reserve holds.</summary>
    public List<PendingAllocation> Pending { get; } = [];

    /// <summary>The pod in the form that the shared rules take.</summary>
    public static Pod AsPod(PodInfo pod) => new() { Metadata = pod.Metadata, Spec = pod.Spec, Status = pod.Status };

    /// <summary>Looks up the pod's claims. Returns why the pod cannot be scheduled on any node, or null.</summary>
    public string? Load(DeviceCache cache)
    {
        foreach (var entry in pod.Spec.ResourceClaims ?? [])
        {
            if (!DeviceClaims.TryGetName(Pod, entry, out var name)) return $"pod \"{pod.Key}\": ResourceClaim not created yet";
            if (name is null) continue;
            if (cache.Claims.Get($"{pod.Namespace}/{name}") is not { } claim) return $"resourceclaim \"{name}\" not found";
            if (entry.ResourceClaimName is null && !DeviceClaims.IsOwnedBy(claim, Pod))
                return $"ResourceClaim {claim.Key} was not created for pod {pod.Key} (pod is not owner)";
            if (Add(claim, cache) is { } problem) return problem;
        }

        ScoreOfAllocated = Allocated.Sum(ScoreOf);
        if (ScoreOfAllocated > 0 || Unallocated.SelectMany(Requests).Any(r => r.FirstAvailable is { Count: > 0 }))
            Scores = new(StringComparer.Ordinal);

        // Which requests such a claim has depends on the node, so each attempt makes its own.
        Obstacle = cache.Claims.ExtendedClaimsOf(pod.Uid)
            .FirstOrDefault(c => c.Namespace == pod.Namespace && (!c.IsBeingDeleted || ClaimFence.HasFinalizer(c)));
        return Obstacle is null ? null : $"resourceclaim \"{Obstacle.Name}\" is left from an earlier attempt";
    }

    /// <summary>Notes that the claim keeps the pod from a node. Claims that only others use stay as they are.</summary>
    public void Blame(ResourceClaim claim)
    {
        if (claim.Status?.ReservedFor is not { Count: > 0 } || DeviceClaims.IsReservedFor(claim, Pod)) Obstacle ??= claim;
    }

    /// <summary>An extended resource needs no claim on a node that has it from a device plugin. Safe for concurrent use.</summary>
    public NodeClaims SearchOn(NodeInfo node)
    {
        foreach (var (resource, _) in Extended)
        {
            if (node.Allocatable.Get(resource) > 0) return PartialSearchOn(node);
        }

        if (_wholeSearch is null) Interlocked.CompareExchange(ref _wholeSearch, Search(Extended), null);
        return _wholeSearch;
    }

    private static IReadOnlyList<DeviceRequest> Requests(ResourceClaim claim) => claim.Spec?.Devices?.Requests ?? [];

    private static IEnumerable<(string Request, string Class)> ClassesOf(DeviceRequest request) => request.Exactly is { } exact
        ? [(request.Name, exact.DeviceClassName)]
        : (request.FirstAvailable ?? []).Select(s => ($"{request.Name}/{s.Name}", s.DeviceClassName));

    private static int ScoreOf(ResourceClaim claim) =>
        (from request in Requests(claim)
         from entry in (request.FirstAvailable ?? []).Index()
         where claim.Status!.Allocation!.Devices?.Results?.Any(r => r.Request == $"{request.Name}/{entry.Item.Name}") == true
         select ClaimReader.MaxSubrequests - entry.Index).Sum();

    private NodeClaims PartialSearchOn(NodeInfo node)
    {
        var lacking = Array.FindAll(Extended, e => node.Allocatable.Get(e.Resource) == 0);
        return LazyInitializer.EnsureInitialized(ref _searches, () => new(StringComparer.Ordinal))
            .GetOrAdd(string.Join(',', lacking.Select(e => e.Resource)), (_, resources) => Search(resources), lacking);
    }

    private NodeClaims Search((string Resource, string Class)[] resources)
    {
        var extended = resources.Length > 0 ? new ExtendedClaim(Pod, resources) : null;
        List<ResourceClaim> claims = extended is { Mappings.Count: > 0 } ? [.. Unallocated, extended.Claim] : Unallocated;
        return new NodeClaims(claims, claims.Count > 0 ? allocatorFor(claims) : null, extended);
    }

    private string? Add(ResourceClaim claim, DeviceCache cache)
    {
        if (Allocated.Concat(Unallocated).Any(c => c.Name == claim.Name)) return null;
        if (claim.IsBeingDeleted) return $"resourceclaim \"{claim.Name}\" is being deleted";
        if (claim.Status?.Allocation is not null)
        {
            Allocated.Add(claim);
            return ClaimUse.WhyFull(claim, Pod);
        }

        Unallocated.Add(claim);
        if (cache.Claims.IsPending(claim.Key)) return $"resource claim {claim.Key} is in the process of being allocated";
        return Requests(claim).SelectMany(ClassesOf).Where(r => !cache.Classes.ContainsKey(r.Class))
            .Select(r => $"request {r.Request}: device class {r.Class} does not exist").FirstOrDefault();
    }
}

/// <summary>The claims that have to be allocated on a node.</summary>
/// <param name="Allocator">Null if there are none.</param>
internal sealed record NodeClaims(IReadOnlyList<ResourceClaim> Claims, Allocator? Allocator, ExtendedClaim? Extended);
