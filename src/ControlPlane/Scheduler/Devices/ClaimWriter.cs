using System.Text.Json.Nodes;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Metrics;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.Scheduler.Devices;

/// <summary>Writes the scheduler's decisions to claims, and puts the responses into the cache. Every update is conditional. An allocation
/// is never stored without a reservation, so the controller frees it when its pods are gone, whatever happens to the scheduler.</summary>
internal sealed class ClaimWriter(KubeClient client, ClaimCache cache, ClaimFence fence, SchedulerMetrics metrics)
{
    private const int MaxAttempts = 5;
    private readonly ResourceClient<ResourceClaim> _claims = client.Resource<ResourceClaim>(NeededFields.Reader);
    private readonly ResourceClient<Pod> _pods = client.Resource<Pod>(NeededFields.Reader);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task> _lastInLine = new(StringComparer.Ordinal);

    /// <inheritdoc cref="ClaimFence.Abandon"/>
    public void Abandon(PendingAllocation pending) => fence.Abandon(pending);

    /// <summary>Reserves the claim for the pod. Pods that share a claim take turns, because their writes would conflict.</summary>
    /// <param name="pending">Null if the claim was already allocated.</param>
    public async Task<PluginStatus> ReserveAsync(ResourceClaim claim, PendingAllocation? pending, Pod pod, Node node,
        CancellationToken cancellationToken)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task previous;
        lock (_gate) (previous, _lastInLine[claim.Uid]) = (_lastInLine.GetValueOrDefault(claim.Uid, Task.CompletedTask), done.Task);
        try
        {
            await previous;
            var status = await ReserveInTurnAsync(claim, pending, pod, node, cancellationToken);
            if (pending is null || !status.IsSuccess) return status;
            pending.IsSettled = true;
            cache.Release(pending);
            return status;
        }
        finally
        {
            lock (_gate)
            {
                if (_lastInLine[claim.Uid] == done.Task) _lastInLine.Remove(claim.Uid);
            }

            done.SetResult();
        }
    }

    /// <summary>Creates the claim for a pod's extended resources under a generated name.</summary>
    public async Task<ResourceClaim> CreateAsync(ResourceClaim claim, CancellationToken cancellationToken)
    {
        ResourceClaim? created = null;
        try
        {
            created = await _claims.CreateAsync(claim with { Metadata = claim.Metadata! with { Name = null } }, cancellationToken);
            return cache.Observe(created);
        }
        finally
        {
            metrics.ClaimCreated(created is null ? "failure" : "success");
        }
    }

    /// <summary>Tells the kubelet which containers get the devices of the claim for extended resources. Null removes the field.</summary>
    public Task SetExtendedStatusAsync(Pod pod, PodExtendedResourceClaimStatus? status, CancellationToken cancellationToken)
    {
        var value = status is null ? null : JsonNode.Parse(ApiJson.Serialize(status));
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = pod.Uid },
            ["status"] = new JsonObject { ["extendedResourceClaimStatus"] = value },
        };
        return _pods.PatchAsync(pod.Namespace, pod.Name, PatchKind.Merge, patch, "status", cancellationToken);
    }

    /// <summary>Takes back the pod's reservation, and the allocation with the last one. A claim for extended resources is deleted.
    /// Nothing happens if the pod has a node: a binding that seemed to fail may have succeeded, and the watch of pods may lag.</summary>
    public async Task ReleaseAsync(ResourceClaim claim, Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            var current = await _pods.GetAsync(pod.Namespace, pod.Name, cancellationToken);
            if (current.Uid != pod.Uid || !string.IsNullOrEmpty(current.Spec?.NodeName)) return;
            if (DeviceClaims.IsForExtendedResources(claim) && DeviceClaims.IsOwnedBy(claim, pod))
            {
                await DeleteAsync(claim, current, cancellationToken);
                return;
            }

            var others = (claim.Status?.ReservedFor ?? []).Where(r => r.Uid != pod.Uid).ToList();
            var status = others.Count > 0 ? claim.Status! with { ReservedFor = others } : new ResourceClaimStatus();
            cache.Observe(await _claims.UpdateStatusAsync(claim with { Status = status }, cancellationToken));
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // The pod's next attempt decides on the new state.
        }
    }

    private async Task DeleteAsync(ResourceClaim claim, Pod pod, CancellationToken cancellationToken)
    {
        if (pod.Status?.ExtendedResourceClaimStatus is not null) await SetExtendedStatusAsync(pod, null, cancellationToken);
        if (ClaimFence.HasFinalizer(claim)) await _claims.UpdateAsync(ClaimFence.WithoutFinalizer(claim), cancellationToken);
        await _claims.DeleteAsync(claim.Namespace, claim.Name, new DeleteOptions { Preconditions = new() { Uid = claim.Uid } },
            cancellationToken);
    }

    private async Task<PluginStatus> ReserveInTurnAsync(ResourceClaim chosen, PendingAllocation? pending, Pod pod, Node node,
        CancellationToken cancellationToken)
    {
        var claim = cache.Get(chosen.Key) ?? chosen;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                // An existing reservation needs no write, so no conflict would reveal a stale cache.
                if (attempt > 1 || DeviceClaims.IsReservedFor(claim, pod))
                    claim = cache.Observe(await _claims.GetAsync(claim.Namespace, claim.Name, cancellationToken));
                if (WhatHappened(chosen, claim, pending, node) is { } what)
                    return PluginStatus.Error($"claim {claim.Key} got {what} in the meantime");
                if (ClaimUse.WhyFull(claim, pod) is { } full) return PluginStatus.Unresolvable(full);
                if (!DeviceClaims.IsReservedFor(claim, pod)) await WriteAsync(claim, pending, pod, cancellationToken);
                return PluginStatus.Success;
            }
            catch (StatusException e) when (e.IsConflict && attempt < MaxAttempts)
            {
                // The next attempt reads the claim again.
            }
        }
    }

    private static string? WhatHappened(ResourceClaim chosen, ResourceClaim now, PendingAllocation? pending, Node node)
    {
        if (now.Uid != chosen.Uid || now.IsBeingDeleted) return "deleted";
        if (now.Status?.Allocation is null) return pending is null ? "deallocated" : null;
        return ClaimUse.IsAvailableOn(now, node) ? null : "allocated elsewhere";
    }

    private async Task WriteAsync(ResourceClaim claim, PendingAllocation? pending, Pod pod, CancellationToken cancellationToken)
    {
        var status = claim.Status ?? new ResourceClaimStatus();
        if (status.Allocation is null)
        {
            if (!ClaimFence.HasFinalizer(claim)) claim = await _claims.UpdateAsync(ClaimFence.WithFinalizer(claim), cancellationToken);
            pending!.Sent = claim;
            status = status with { Allocation = pending.Result };
        }

        status = status with { ReservedFor = [.. status.ReservedFor ?? [], DeviceClaims.Consumer(pod)] };
        cache.Observe(await _claims.UpdateStatusAsync(claim with { Status = status }, cancellationToken));
    }
}
