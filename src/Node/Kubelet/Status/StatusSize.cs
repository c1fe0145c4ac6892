using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Status;

namespace MiniKube.Node.Kubelet.Status;

/// <summary>Keeps a status within the room that <see cref="ApiLimits.PodBytes"/> leaves. A pod chooses much of its text, and if the store
/// refused it, the pod would keep its phase and its address in the API after it has ended.</summary>
internal static class StatusSize
{
    private const int MaxBytes = ApiLimits.PodStatusBytes;

    public static readonly Limit Size = new("pod-status-bytes", MaxBytes, "bytes")
    {
        Rule = "The status of a pod, as a kubelet reports it. Above it, messages, images and mounts are left out.",
        InKubernetes = "The status is not stored if the pod becomes too large.",
    };

    public static PodStatus Limit(PodStatus status, Action<string>? warn = null)
    {
        if (ApiJson.Serialize(status).Length <= MaxBytes) return status;
        Size.Reached();
        warn?.Invoke(Size.Explain("Messages, images and mounts are left out of the pod's status"));
        return Shortened(status);
    }

    private static PodStatus Shortened(PodStatus status) => status with
    {
        Message = status.Message?[..Math.Min(status.Message.Length, 1024)],
        Conditions = status.Conditions?.Select(c => c with { Message = null }).ToList(),
        AllocatedResources = PodResize.Resizable(new ResourceRequirements { Requests = status.AllocatedResources }).Requests,
        Resources = status.Resources is { } resources ? PodResize.Resizable(resources) : null,
        InitContainerStatuses = status.InitContainerStatuses?.Select(WithoutDetails).ToList(),
        ContainerStatuses = status.ContainerStatuses?.Select(WithoutDetails).ToList(),
        EphemeralContainerStatuses = status.EphemeralContainerStatuses?.Select(WithoutDetails).ToList(),
    };

    private static ContainerStatus WithoutDetails(ContainerStatus status) => status with
    {
        Image = "",
        ImageID = "",
        VolumeMounts = null,
        User = null,
        AllocatedResourcesStatus = null,
        State = WithoutMessage(status.State),
        LastState = WithoutMessage(status.LastState),
        Resources = status.Resources is { } resources ? PodResize.Resizable(resources) : null,
        AllocatedResources = PodResize.Resizable(new ResourceRequirements { Requests = status.AllocatedResources }).Requests,
    };

    private static ContainerState? WithoutMessage(ContainerState? state) => state switch
    {
        { Waiting: { } waiting } => state with { Waiting = waiting with { Message = null } },
        { Terminated: { } ended } => state with { Terminated = ended with { Message = null } },
        _ => state,
    };
}
