using MiniKube.ControlPlane.Scheduler.Devices;
using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Devices;

/// <summary>Finds devices for a pod's resource claims, and for those of its extended resources that a device class provides.
/// As in Kubernetes, no pod is preempted for its devices.</summary>
internal sealed partial class DynamicResources(PluginContext context)
    : IPreEnqueuePlugin, IPreFilterPlugin, IFilterPlugin, IPostFilterPlugin, IPreScorePlugin, IScorePlugin, IEventHintPlugin
{
    public const string PluginName = "DynamicResources";
    private static readonly PluginStatus NotYet = PluginStatus.Unresolvable("waiting for resource claims");
    private static readonly PluginStatus Elsewhere = PluginStatus.Unresolvable("resourceclaim not available on the node");

    private readonly DeviceArguments _arguments = context.ArgumentsOf(PluginName, DeviceArguments.Default);
    private readonly DeviceCache _cache = context.Devices;

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.DevicesFreed | ClusterEvent.ResourceSlice | ClusterEvent.DeviceClass | ClusterEvent.PodUpdated
            | ClusterEvent.NodeAdd | ClusterEvent.NodeLabel | ClusterEvent.NodeAllocatable),
        new(ClusterEvent.ResourceClaim, (pod, change) => Uses(pod, change.Storage!)),
    ];

    private SelectorCache Selectors => field ??= new SelectorCache();

    private ClaimWriter Writer => context.Claims ?? throw new InvalidOperationException("the plugin cannot write claims");

    /// <summary>Waits for claims from templates. Unlike Kubernetes, a pod that names a missing claim goes on, and gets an event.</summary>
    public PluginStatus PreEnqueue(PodInfo pod)
    {
        if (!MayNeedDevices(pod)) return PluginStatus.Success;
        if (_cache.IsLoading) return NotYet;
        if (_cache.Problem is not null) return PluginStatus.Success;
        foreach (var entry in pod.Spec.ResourceClaims ?? [])
        {
            if (entry.ResourceClaimName is not null) continue;
            if (!DeviceClaims.TryGetName(PodDevices.AsPod(pod), entry, out var name)) return NotYet;
            if (name is not null && _cache.Claims.Get($"{pod.Namespace}/{name}") is null) return NotYet;
        }

        return PluginStatus.Success;
    }

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (!MayNeedDevices(pod)) return PreFilterResult.Skip;
        var extended = ExtendedResourcesOf(pod);
        if (extended.Length == 0 && pod.Spec.ResourceClaims is not { Count: > 0 } && _cache.Claims.ExtendedClaimsOf(pod.Uid).Count == 0)
            return PreFilterResult.Skip;
        var devices = new PodDevices(pod, snapshot, AllocatorFor) { Extended = extended, CountDevices = CountDevices };
        state.Write(PluginName, devices);
        var problem = _cache.Problem ?? devices.Load(_cache) ?? FailedBinding(devices);
        devices.IsRejected = problem is not null;
        return problem is null ? PreFilterResult.Continue : new PreFilterResult(PluginStatus.Unresolvable(problem));
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<PodDevices>(PluginName) is not { } devices) return PluginStatus.Success;
        if (devices.SearchOn(node).Allocator is { } allocator)
        {
            var outcome = allocator.Allocate(node.Node!, _cache.Claims.Allocated);
            if (outcome.Verdict != AllocationVerdict.Allocated) return StatusOf(outcome, node.Name);
            devices.Scores?[node.Name] = devices.ScoreOfAllocated + outcome.Score;
        }

        // A claim is only blamed where releasing it would help.
        var status = PluginStatus.Success;
        foreach (var claim in devices.Allocated)
        {
            if (ClaimUse.IsAvailableOn(claim, node.Node!)) continue;
            devices.Blame(claim);
            status = Elsewhere;
        }

        return status;
    }

    /// <summary>Releases one claim whose allocation is of no use to the pod, so that the next attempt can choose again.</summary>
    public ValueTask<PostFilterResult> PostFilterAsync(CycleState state, PodInfo pod, FilterDiagnosis diagnosis,
        CancellationToken cancellationToken)
    {
        var devices = state.Read<PodDevices>(PluginName);
        if (devices?.Obstacle is { } claim)
        {
            var action = DeviceClaims.IsForExtendedResources(claim) ? "deletion" : "deallocation";
            return Unschedulable($"{action} of ResourceClaim completed", Writer.ReleaseAsync(claim, devices.Pod, cancellationToken));
        }

        if (devices is not null || state.SkippedFilters.Contains(PluginName))
            return new(new PostFilterResult(PluginStatus.Unschedulable(), null));

        // An earlier PreFilter has rejected the pod. Kubernetes then ends the message with these words, and does not try to preempt.
        return new(new PostFilterResult(PluginStatus.Error("not found"), null));

        static ValueTask<PostFilterResult> Unschedulable(string reason, Task? writes = null) =>
            new(new PostFilterResult(PluginStatus.Unschedulable(reason), null, writes));
    }

    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot) =>
        state.Read<PodDevices>(PluginName)?.Scores is null ? PluginStatus.Skip : PluginStatus.Success;

    /// <summary>Prefers nodes that satisfy earlier entries of prioritized lists.</summary>
    public long Score(CycleState state, PodInfo pod, NodeInfo node) =>
        state.Read<PodDevices>(PluginName)?.Scores?.GetValueOrDefault(node.Name) ?? 0;

    public void Normalize(CycleState state, PodInfo pod, Span<long> scores) => Scores.Normalize(scores);

    /// <summary>Whether this plugin finds devices for the resource in this cycle, on the nodes that do not have it themselves.</summary>
    public static bool Provides(CycleState state, string resource)
    {
        foreach (var extended in state.Read<PodDevices>(PluginName)?.Extended ?? [])
        {
            if (extended.Resource == resource) return true;
        }

        return false;
    }

    /// <summary>For scores: the node's devices of the class behind an extended resource. Zeros if there is no such class.</summary>
    public static (long Used, long Total) UsageOf(CycleState? state, string resource, NodeInfo node) =>
        state?.Read<PodDevices>(PluginName)?.CountDevices(resource, node) ?? default;

    private static bool MayNeedDevices(PodInfo pod) => pod.Spec.ResourceClaims is { Count: > 0 } || !pod.Requests.Others.IsEmpty;

    private static bool Uses(PodInfo pod, IKubeObject claim) => claim.Namespace == pod.Namespace
        && (claim.ControllerRef?.Uid == pod.Uid || pod.Spec.ResourceClaims?.Any(c => c.ResourceClaimName == claim.Name) == true);

    /// <summary>Unlike Kubernetes, a rejection says which request cannot be met, and why.</summary>
    private static PluginStatus StatusOf(AllocationOutcome outcome, string node) => outcome.Verdict switch
    {
        AllocationVerdict.Unsatisfiable => PluginStatus.Unresolvable($"cannot allocate all claims ({outcome.Reason})"),
        AllocationVerdict.TimedOut => PluginStatus.Error($"node {node}: timed out trying to allocate devices"),
        _ => PluginStatus.Error(outcome.Reason),
    };

    private (string Resource, string Class)[] ExtendedResourcesOf(PodInfo pod)
    {
        if (pod.Requests.Others.IsEmpty) return [];
        var classes = _cache.ExtendedResources;
        return [.. pod.Requests.Others.Where(r => r.Value > 0 && classes.ContainsKey(r.Key)).Select(r => r.Key)
            .Order(StringComparer.Ordinal).Select(resource => (resource, classes[resource].Name))];
    }

    private (long Used, long Total) CountDevices(string resource, NodeInfo node)
    {
        if (!_cache.ExtendedResources.TryGetValue(resource, out var deviceClass)) return default;
        var selectors = (deviceClass.Spec?.Selectors ?? []).Select(s => Selectors.Get(s.Cel?.Expression ?? "false")).ToList();
        var unlimited = new Deadline(context.Time, TimeSpan.Zero);
        var devices = _cache.Slices.PoolsOf(node.Node!).SelectMany(pool => pool.DevicesOn(node.Node!))
            .Where(device => selectors.TrueForAll(s => device.ResultOf(s, unlimited).IsMatch)).ToList();
        return (devices.Count(d => _cache.Claims.Allocated.UseOf(d.Id) is not null), devices.Count);
    }

    private Allocator AllocatorFor(IReadOnlyList<ResourceClaim> claims) =>
        new(claims, _cache.Classes.GetValueOrDefault, _cache.Slices, Selectors)
        {
            TimeLimit = _arguments.FilterTimeout,
            Time = context.Time,
        };

    private BindingProgress ProgressOf(ResourceClaim claim) =>
        ClaimUse.Progress(claim, _arguments.BindingTimeout, context.Time.GetUtcNow());

    private string? FailedBinding(PodDevices devices)
    {
        foreach (var claim in devices.Allocated)
        {
            if (ProgressOf(claim).Failure is not { } failure) continue;
            devices.Blame(claim);
            return failure;
        }

        return null;
    }
}
