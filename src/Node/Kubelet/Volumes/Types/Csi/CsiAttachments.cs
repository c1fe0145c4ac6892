using Grpc.Core;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>Waits until the control plane has attached a volume to this node. Nodes may only read single attachments, not watch them.
/// </summary>
/// <param name="isReported">Whether the status of the node says that a volume is in use and attached. Until then, the controller may
/// detach it.</param>
public sealed class CsiAttachments(IStorageObjects objects, string nodeName, Func<string, bool> isReported, TimeProvider time)
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    /// <returns>What the driver's controller wants its part on the node to know.</returns>
    /// <exception cref="VolumeException">It cannot be attached, or not soon. Its inner exception has the driver's error code, if any.
    /// </exception>
    /// <exception cref="ObjectUnavailableException">The attachment cannot be read, or the use of the volume cannot be reported.</exception>
    public async Task<IReadOnlyDictionary<string, string>> WaitAsync(string driver, string handle, CancellationToken cancellationToken)
    {
        var end = time.GetSteadyNow() + Longest;
        for (var pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            var isProtected = isReported(VolumeAttachments.UniqueNameOf(handle, driver));
            var attachment = await FindAsync(VolumeAttachments.NameOf(handle, driver, nodeName), cancellationToken);
            // The controller may have begun to detach the volume before it saw the pod. It attaches it again afterwards.
            if (attachment is { IsBeingDeleted: true }) throw new VolumeException("volume attachment is being deleted");
            var status = attachment?.Status;
            if (isProtected && status?.Attached == true) return status.AttachmentMetadata ?? new Dictionary<string, string>();
            if (status is { Attached: not true, AttachError: { } error })
                throw new VolumeException(error.Message ?? "the volume cannot be attached",
                    error.ErrorCode is { } code ? new RpcException(new((StatusCode)code, "")) : null);
            var isLate = time.GetSteadyNow() + pause > end;
            if (isLate && status?.Attached == true)
                throw new ObjectUnavailableException("the node status does not list the volume in volumesInUse and volumesAttached yet");
            if (isLate)
                throw new VolumeException($"timed out waiting for external-attacher of {driver} CSI driver to attach volume {handle}");
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    private async Task<VolumeAttachment?> FindAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await objects.FindAsync<VolumeAttachment>(null, name, cancellationToken);
        }
        catch (ObjectUnavailableException e) when (e.InnerException is StatusException { IsForbidden: true })
        {
            // A node may read only attachments to itself: one that does not exist is refused.
            return null;
        }
    }
}
