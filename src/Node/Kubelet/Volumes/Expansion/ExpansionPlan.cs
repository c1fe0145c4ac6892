using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes.Expansion;

/// <summary>The size to which a node must grow a volume, and the statuses of its claim along the way. Pure.</summary>
/// <param name="UpdatesClaim">False if another node that shares the volume has already reported the new size.</param>
internal sealed record ExpansionPlan(Quantity Size, bool UpdatesClaim)
{
    public const string Storage = "storage";

    private const string Pending = "NodeResizePending", InProgress = "NodeResizeInProgress", Error = "NodeResizeError";
    private const string NotRequired = "volume.kubernetes.io/node-expansion-not-required";

    public long Bytes => Amount.Units(Size);

    /// <param name="bytesOnNode">The size with which this node has mounted the volume, or to which it has grown it.</param>
    /// <returns>Null if the node has nothing to do.</returns>
    public static ExpansionPlan? For(PersistentVolumeClaim claim, PersistentVolume volume, long bytesOnNode)
    {
        if (claim.Status is not { } status || (SizeIn(status.AllocatedResources) ?? SizeIn(volume.Spec?.Capacity)) is not { } size)
            return null;
        var plan = new ExpansionPlan(size, UpdatesClaim: true);
        if (StateOf(status) is { } state) return state is Pending or InProgress ? plan : null;
        // Older resizers set neither a state nor allocatedResources, and only enlarge the PersistentVolume.
        if (Amount.Units(status.Capacity, Storage) < plan.Bytes) return SizeIn(status.AllocatedResources) is null ? plan : null;
        var isShared = claim.Spec?.AccessModes?.Contains("ReadWriteMany") == true && !claim.Annotations.ContainsKey(NotRequired);
        return isShared && bytesOnNode < plan.Bytes ? plan with { UpdatesClaim = false } : null;
    }

    public static PersistentVolumeClaimStatus Started(PersistentVolumeClaimStatus status) =>
        StateOf(status) == Pending ? WithState(status, InProgress) : status;

    /// <param name="isInfeasible">Whether the driver has refused the size. It is not asked again until the resizer says so.</param>
    public static PersistentVolumeClaimStatus Failed(PersistentVolumeClaimStatus status, string problem, bool isInfeasible, Time now)
    {
        if (StateOf(status) is null) return status;
        if (isInfeasible) status = WithState(status, "NodeResizeInfeasible");
        if (status.Conditions?.Any(c => c.Type == Error) == true) return status;
        var error = new PersistentVolumeClaimCondition
        {
            Type = Error,
            Status = "True",
            LastTransitionTime = now,
            Message = $"failed to expand pvc with {problem}",
        };
        return status with { Conditions = [.. status.Conditions ?? [], error] };
    }

    public PersistentVolumeClaimStatus Finished(PersistentVolumeClaimStatus status) => WithState(status, null) with
    {
        Capacity = new Dictionary<string, Quantity>(status.Capacity ?? new Dictionary<string, Quantity>()) { [Storage] = Size },
        Conditions = status.Conditions?.Where(c => !IsAboutResizing(c)).ToList() is [_, ..] others ? others : null,
    };

    private static bool IsAboutResizing(PersistentVolumeClaimCondition condition) =>
        condition.Type is "Resizing" or "FileSystemResizePending" or "ControllerResizeError" or Error;

    private static Quantity? SizeIn(IReadOnlyDictionary<string, Quantity>? resources) =>
        resources is not null && resources.TryGetValue(Storage, out var size) ? size : default(Quantity?);

    private static string? StateOf(PersistentVolumeClaimStatus status) => status.AllocatedResourceStatuses?.GetValueOrDefault(Storage);

    private static PersistentVolumeClaimStatus WithState(PersistentVolumeClaimStatus status, string? state)
    {
        var states = status.AllocatedResourceStatuses?.ToDictionary() ?? [];
        if (state is null) states.Remove(Storage);
        else states[Storage] = state;
        return status with { AllocatedResourceStatuses = states.Count > 0 ? states : null };
    }
}
