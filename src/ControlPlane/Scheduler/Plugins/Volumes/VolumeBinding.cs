using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Volumes;

/// <summary>Requires that the node can use the pod's persistent volumes. Claims whose class waits for the first consumer get their volumes
/// here, before the pod is bound.</summary>
public sealed class VolumeBinding : IPreFilterPlugin, IFilterPlugin, IPreScorePlugin, IScorePlugin, IReservePlugin, IPreBindPlugin,
    IEventHintPlugin
{
    public const string PluginName = "VolumeBinding";
    private const string Immediate = "pod has unbound immediate PersistentVolumeClaims";
    private const string PlanNote = PluginName + "/plan";

    private readonly PluginContext _context;
    private readonly StorageObjects _storage;

    public VolumeBinding(PluginContext context) => (_context, _storage, Hints) = (context, context.Storage, HintsFor(context.Storage));

    public string Name => PluginName;

    public IReadOnlyList<EventHint> Hints { get; }

    private VolumeArguments Arguments => _context.ArgumentsOf(PluginName, VolumeArguments.Default);

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot)
    {
        if (pod.Claims.Count == 0) return PreFilterResult.Skip;
        var (claims, problem) = PodClaims.Find(snapshot.Storage, pod);
        if (problem is not null) return new PreFilterResult(PluginStatus.Unresolvable(problem));
        var unbound = claims.Where(c => !c.IsFullyBound).ToList();
        if (!unbound.TrueForAll(c => WaitsForConsumer(c, snapshot))) return new PreFilterResult(PluginStatus.Unresolvable(Immediate));
        state.Write(PluginName, new PodVolumes(_storage, snapshot, claims.Where(c => c.IsFullyBound), unbound));
        return PreFilterResult.Continue;
    }

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<PodVolumes>(PluginName) is not { } volumes || node.Node is null) return PluginStatus.Success;
        return volumes.Check(node.Node);
    }

    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot) =>
        state.Read<PodVolumes>(PluginName) is { HasUnbound: true } && _context.Features.IsEnabled(Gates.StorageCapacityScoring)
            ? PluginStatus.Success
            : PluginStatus.Skip;

    /// <summary>The average over the storage classes.</summary>
    public long Score(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (node.Node is null || state.Read<PodVolumes>(PluginName)?.Utilizations(node.Node) is not [_, ..] utilizations) return 0;
        return (long)Math.Round(utilizations.Average(Arguments.Shape.Score), MidpointRounding.AwayFromZero);
    }

    /// <summary>Other pods do not get the volumes from now on, although nothing is written yet.</summary>
    public PluginStatus Reserve(CycleState state, PodInfo pod, string node)
    {
        if (state.Read<PodVolumes>(PluginName) is not { } volumes || volumes.Snapshot.Get(node)?.Node is not { } found)
            return PluginStatus.Success;
        var (plan, status) = volumes.PlanFor(found);
        if (plan is null) return status;
        state.Write(PlanNote, plan);
        _storage.Cache.Update(s => s with { Volumes = s.Volumes.Assume(plan.Reserved), Claims = s.Claims.Assume(plan.Provisioned) });
        return PluginStatus.Success;
    }

    public void Unreserve(CycleState state, PodInfo pod, string node)
    {
        if (state.Read<VolumePlan>(PlanNote) is not { } plan) return;
        _storage.Cache.Update(s => s with { Volumes = s.Volumes.Forget(plan.Reserved), Claims = s.Claims.Forget(plan.Provisioned) });
    }

    public PluginStatus PreBindPreFlight(CycleState state, PodInfo pod, string node) =>
        state.Read<VolumePlan>(PlanNote) is { IsEmpty: false } ? PluginStatus.Success : PluginStatus.Skip;

    /// <summary>Writes the plan, and waits until all claims are bound.</summary>
    public async ValueTask<PluginStatus> PreBindAsync(CycleState state, PodInfo pod, string node, CancellationToken cancellationToken)
    {
        if (state.Read<VolumePlan>(PlanNote) is not { IsEmpty: false } plan) return PluginStatus.Success;
        try
        {
            foreach (var volume in plan.Reserved) await _context.Volumes.ReserveAsync(volume, cancellationToken);
            foreach (var claim in plan.Provisioned) await _context.Volumes.ProvisionAsync(claim, cancellationToken);
            await WaitAsync(plan, cancellationToken);
            Unreserve(state, pod, node);
            return PluginStatus.Success;
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or VolumeBindingException)
        {
            return PluginStatus.Error($"binding volumes: {e.Message}", e);
        }
    }

    private async Task WaitAsync(VolumePlan plan, CancellationToken cancellationToken)
    {
        var (time, signal) = (_context.Time, _context.StorageChanges);
        var until = time.GetSteadyNow() + Arguments.BindTimeout;
        while (true)
        {
            var next = signal.Next;
            if (new VolumeProgress(_storage.Cache.Latest, plan).IsComplete()) return;
            var left = until - time.GetSteadyNow();
            if (left <= TimeSpan.Zero) throw new VolumeBindingException("context deadline exceeded");
            await next.WaitAsync(left, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private static bool WaitsForConsumer(PersistentVolumeClaim claim, ClusterSnapshot snapshot) =>
        string.IsNullOrEmpty(claim.Spec?.VolumeName)
        && snapshot.Storage.Classes.Get(claim.StorageClass)?.WaitsForFirstConsumer == true;

    private static EventHint[] HintsFor(StorageObjects storage) =>
    [
        new(ClusterEvent.Claim, (pod, change) => change.Storage is PersistentVolumeClaim claim && pod.Uses(claim)),
        new(ClusterEvent.Volume, (pod, change) => change.Storage is PersistentVolume volume && MayUse(storage, pod, volume)),
        new(ClusterEvent.StorageCapacity,
            (pod, change) => change.Storage is CSIStorageCapacity changed && HasClass(storage, pod, changed.StorageClassName)),
        // A pod that was not bound releases the volumes that were assumed for it.
        new(ClusterEvent.PodDeleted, (_, change) => change.Pod is { NodeName: null, Claims.Count: > 0 }),
        new(ClusterEvent.StorageClass | ClusterEvent.CsiDriver | ClusterEvent.CsiNode | ClusterEvent.NodeAdd | ClusterEvent.NodeLabel),
    ];

    private static bool HasClass(StorageObjects storage, PodInfo pod, string name) =>
        PodClaims.Existing(storage.Cache.Latest, pod).Any(c => c.StorageClass == name);

    private static bool MayUse(StorageObjects storage, PodInfo pod, PersistentVolume volume) =>
        PodClaims.Existing(storage.Cache.Latest, pod).Any(c => c.Spec?.VolumeName == volume.Name
            || (volume.Spec?.ClaimRef is null ? c.StorageClass == volume.StorageClass : volume.IsReservedFor(c)));
}
