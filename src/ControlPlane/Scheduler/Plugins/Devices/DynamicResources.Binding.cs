using MiniKube.ControlPlane.Scheduler.Devices;
using MiniKube.ControlPlane.Scheduler.Devices.Allocation;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Devices;

/// <summary>Holds the devices on the chosen node, writes them to the claims, and waits until they are ready.</summary>
internal sealed partial class DynamicResources : IReservePlugin, IPreBindPlugin
{
    private static readonly TimeSpan MaxSleep = TimeSpan.FromHours(1);

    /// <summary>Searches the chosen node again, so that Filter does not have to keep a result for every node.</summary>
    public PluginStatus Reserve(CycleState state, PodInfo pod, string node)
    {
        if (state.Read<PodDevices>(PluginName) is not { } devices) return PluginStatus.Success;
        var chosen = devices.Snapshot.Get(node)!;
        if (devices.SearchOn(chosen) is not { Allocator: { } allocator } search) return PluginStatus.Success;
        var outcome = allocator.Allocate(chosen.Node!, _cache.Claims.Allocated);

        // An error is retried without an event of the cluster, and another node may have devices left.
        if (outcome.Verdict != AllocationVerdict.Allocated) return PluginStatus.Error(StatusOf(outcome, node).Message);
        foreach (var (claim, result) in search.Claims.Zip(outcome.Results))
        {
            var pending = new PendingAllocation(claim, result with { AllocationTimestamp = context.Time.GetUtcNow() });
            if (!_cache.Claims.TryHold(pending))
                return PluginStatus.Error($"resource claim {claim.Key} is in the process of being allocated");
            devices.Pending.Add(pending);
        }

        return PluginStatus.Success;
    }

    /// <summary>Unlike Kubernetes, stored reservations stay, because a binding that seemed to fail may have succeeded. The pod's next
    /// attempt uses or releases them, and the controller removes them if the pod is deleted.</summary>
    public void Unreserve(CycleState state, PodInfo pod, string node)
    {
        foreach (var pending in state.Read<PodDevices>(PluginName)?.Pending ?? []) Writer.Abandon(pending);
    }

    public PluginStatus PreBindPreFlight(CycleState state, PodInfo pod, string node) =>
        state.Read<PodDevices>(PluginName) is null ? PluginStatus.Skip : PluginStatus.Success;

    public bool MayWait(CycleState state, PodInfo pod, string node) =>
        state.Read<PodDevices>(PluginName) is { } devices
        && (devices.Pending.Exists(p => ClaimUse.HasBindingConditions(p.Result))
            || devices.Allocated.Exists(c => ClaimUse.HasBindingConditions(c.Status?.Allocation)));

    public async ValueTask<PluginStatus> PreBindAsync(CycleState state, PodInfo pod, string node, CancellationToken cancellationToken)
    {
        var devices = state.Read<PodDevices>(PluginName)!;
        List<string> reserved = [];
        try
        {
            var status = await WriteClaimsAsync(devices, devices.Snapshot.Get(node)!, reserved, cancellationToken);
            if (!status.IsSuccess) return status;
        }
        catch (Exception e) when (e is StatusException or HttpRequestException)
        {
            return PluginStatus.Error($"writing resource claims: {e.Message}", e);
        }

        if (!MayWait(state, pod, node)) return PluginStatus.Success;
        context.Events?.Event(pod, "Normal", "BindingConditionsPending", $"waiting for binding conditions for device on node {node}");
        return await WaitForDevicesAsync(reserved, devices.Pod, cancellationToken);
    }

    /// <param name="reserved">Gets the keys of the claims.</param>
    private async Task<PluginStatus> WriteClaimsAsync(PodDevices devices, NodeInfo node, List<string> reserved,
        CancellationToken cancellationToken)
    {
        var search = devices.SearchOn(node);
        foreach (var planned in devices.Allocated.Concat(search.Claims))
        {
            var extended = ReferenceEquals(planned, search.Extended?.Claim) ? search.Extended : null;
            var claim = extended is null ? planned : await Writer.CreateAsync(planned, cancellationToken);
            var pending = devices.Pending.Find(p => ReferenceEquals(p.Claim, planned));
            var status = await Writer.ReserveAsync(claim, pending, devices.Pod, node.Node!, cancellationToken);
            if (!status.IsSuccess) return status;
            reserved.Add(claim.Key);
            if (extended is null) continue;
            await Writer.SetExtendedStatusAsync(devices.Pod,
                new() { ResourceClaimName = claim.Name, RequestMappings = extended.Mappings }, cancellationToken);
        }

        return PluginStatus.Success;
    }

    private async Task<PluginStatus> WaitForDevicesAsync(List<string> keys, Pod pod, CancellationToken cancellationToken)
    {
        var began = context.Time.GetTimestamp();
        while (true)
        {
            var change = _cache.Claims.NextChange;
            var all = keys.ConvertAll(key => _cache.Claims.Get(key) is ResourceClaim claim && DeviceClaims.IsReservedFor(claim, pod)
                ? ProgressOf(claim)
                : new BindingProgress($"claim {key} got deallocated in the meantime", null));
            if (all.Find(p => p.Failure is not null).Failure is { } failure) return PluginStatus.Error(failure);
            if (all.Min(p => p.Left) is not { } left) return PluginStatus.Success;

            // An allocation that another program made may have no timestamp.
            if (context.Time.GetElapsedTime(began) > _arguments.BindingTimeout) return PluginStatus.Error("device binding timeout");
            await Task.WhenAny(change.WaitAsync(left < MaxSleep ? left : MaxSleep, context.Time, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
