using Grpc.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Volumes.Expansion;

/// <summary>Finishes the expansion of one volume after its driver's resizer has enlarged the storage, and reports on the claim.</summary>
public sealed class NodeExpander(
    IStorageObjects objects, IEventRecorder events, VolumeMetrics metrics, string nodeName, TimeProvider time)
{
    /// <param name="record">Must be mounted and expandable.</param>
    /// <param name="bytesOnNode">The size that the volume is known to have on this node.</param>
    /// <returns>That size afterwards. Null if the driver cannot grow the volume until it is mounted again.</returns>
    /// <exception cref="ObjectUnavailableException">The claim cannot be read or written now. The call can be repeated.</exception>
    public async Task<long?> ExpandAsync(Pod pod, VolumeRecord record, long bytesOnNode, CancellationToken cancellationToken)
    {
        var (source, claimName) = (record.Source, PodClaim.Of(pod, record.Source.Volume)?.Name ?? "");
        if (await objects.FindAsync<PersistentVolumeClaim>(pod.Namespace, claimName, cancellationToken) is not { } claim
            || await objects.FindAsync<PersistentVolume>(null, source.SpecName, cancellationToken) is not { } volume
            || volume.Spec?.ClaimRef?.Uid != claim.Uid || ExpansionPlan.For(claim, volume, bytesOnNode) is not { } plan)
            return bytesOnNode;
        if (!source.IsReadOnly) return await GrowAsync(pod, record, claim, plan, bytesOnNode, cancellationToken);
        if (plan.UpdatesClaim)
            Report(pod, claim, "Warning", "FileSystemResizeFailed",
                $"failed for volume \"{source.SpecName}\" requested read-only file system");
        return bytesOnNode;
    }

    private async Task<long?> GrowAsync(Pod pod, VolumeRecord record, PersistentVolumeClaim claim, ExpansionPlan plan, long bytesOnNode,
        CancellationToken cancellationToken)
    {
        var name = record.Source.SpecName;
        await UpdateAsync(ExpansionPlan.Started);
        try
        {
            await metrics.TimeAsync("volume_fs_resize", record, () => record.Mounted!.Expand!(plan.Bytes, cancellationToken));
        }
        catch (VolumeException e)
        {
            if (e.InnerException is NotSupportedException && !plan.UpdatesClaim) return plan.Bytes;
            Report(pod, claim, "Warning", "VolumeResizeFailed", $"failed for volume \"{name}\" : {e.Message}");
            var code = (e.InnerException as RpcException)?.StatusCode;
            var isInfeasible = code is StatusCode.InvalidArgument or StatusCode.OutOfRange or StatusCode.NotFound;
            if (!MayBeRunning(code)) await UpdateAsync(s => ExpansionPlan.Failed(s, e.Message, isInfeasible, new Time(time.GetUtcNow())));
            return code == StatusCode.FailedPrecondition ? null : bytesOnNode;
        }
        await UpdateAsync(plan.Finished);
        Report(pod, claim, "Normal", "FileSystemResizeSuccessful", $"succeeded for volume \"{name}\" {nodeName}");
        return plan.Bytes;

        async Task UpdateAsync(Func<PersistentVolumeClaimStatus, PersistentVolumeClaimStatus> change)
        {
            if (plan.UpdatesClaim && change(claim.Status!) is var status && !ReferenceEquals(status, claim.Status))
                claim = await objects.UpdateStatusAsync(claim with { Status = status }, cancellationToken);
        }
    }

    private static bool MayBeRunning(StatusCode? code) => code is StatusCode.Cancelled or StatusCode.DeadlineExceeded
        or StatusCode.Unavailable or StatusCode.ResourceExhausted or StatusCode.Aborted;

    private void Report(Pod pod, PersistentVolumeClaim claim, string type, string reason, string outcome)
    {
        foreach (var about in (IKubeObject[])[pod, claim]) events.Event(about, type, reason, $"MountVolume.NodeExpandVolume {outcome}");
    }
}
