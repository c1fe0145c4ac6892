using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Types;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using MiniKube.Node.Kubelet.Volumes.Types.Nfs;

namespace MiniKube.Node.Kubelet.Volumes.State;

/// <summary>Sets up and tears down one volume at a time, like Kubernetes' operation executor.</summary>
public interface IVolumeLifecycle
{
    /// <inheritdoc cref="VolumeLifecycle.SetUpAsync"/>
    Task<MountedVolume> SetUpAsync(VolumeContext context, CancellationToken cancellationToken);

    /// <inheritdoc cref="VolumeLifecycle.TearDownAsync"/>
    Task TearDownAsync(VolumeRecord left, CancellationToken cancellationToken);
}

/// <summary>Makes the steps that <see cref="VolumePlanner"/> plans, and records before each that it may have left something.</summary>
public sealed class VolumeLifecycle(IReadOnlyList<IVolumeType> types, VolumeRecords records, VolumeMetrics metrics) : IVolumeLifecycle
{
    /// <summary>By device: whether one is staged or unstaged depends on all pods that use it.</summary>
    private readonly KeyedLocks _locks = new();

    /// <summary>Brings a volume to its pod, from wherever it was left.</summary>
    /// <exception cref="VolumeException">A step failed; the message names it, in the words of a FailedMount event.</exception>
    public async Task<MountedVolume> SetUpAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var type = types.FirstOrDefault(t => t.Handles(context.Source)) ?? throw VolumeException.Unprocessed(context.Source.Name,
            new VolumeException(
                $"failed to get Plugin from volumeSpec for volume \"{context.Source.SpecName}\" err=no volume plugin matched: "
                + $"{context.Source.SourceField} {(context.Source.IsBlock ? "block " : "")}volumes are not supported"));
        if (!type.SupportsMountOptions && context.Source.Persistent?.Spec?.MountOptions is { Count: > 0 })
            throw VolumeException.InStep("MountVolume.MountOptionSupport check", context.Source.SpecName,
                "mount options are not supported for this volume type");
        var device = type.DeviceOf(context.Source);
        using var alone = await _locks.EnterAsync(device, cancellationToken);
        var known = records.Find(context.Pod.Uid, context.Source.Name);
        context = context with { MayBeInUse = known is { IsNew: false } };
        var record = known ?? new VolumeRecord
        {
            PodUid = context.Pod.Uid,
            Namespace = context.Pod.Namespace,
            Source = context.Source,
            Type = type.Name,
            Device = device,
            IsNew = true,
        };
        if (known is null && Related(record).Select(other => Conflict(record, other)).FirstOrDefault(c => c is not null) is { } conflict)
            throw Failure("MountVolume.SetUp", record, new VolumeException(conflict));
        if (record.Mounted?.IsStale(context.Now) == true) record = record with { Phase = VolumePhase.Stale };
        if (record.Phase != VolumePhase.Published)
            await metrics.TimeAsync(record.Source.IsBlock ? "map_volume" : "volume_mount", record,
                async () => record = await MountAsync(type, record, context, cancellationToken));
        return record.Mounted!;
    }

    private async Task<VolumeRecord> MountAsync(IVolumeType type, VolumeRecord record, VolumeContext context,
        CancellationToken cancellationToken)
    {
        while (VolumePlanner.Next(Related(record), record, wanted: true) is { } step)
        {
            records.Put(record with { Phase = VolumePhase.InDoubt });
            record = await ForwardAsync(type, step, record, context, cancellationToken);
            records.Put(record);
        }
        return record;
    }

    /// <summary>Undoes whatever there may be of a volume.</summary>
    /// <exception cref="VolumeException">A step failed. The record stays, for another attempt.</exception>
    public async Task TearDownAsync(VolumeRecord left, CancellationToken cancellationToken)
    {
        var type = types.FirstOrDefault(t => t.Name == left.Type)
            ?? throw new VolumeException($"no volume plugin matched for volume \"{left.Source.SpecName}\" of type {left.Type}");
        using var alone = await _locks.EnterAsync(left.Device, cancellationToken);
        while (records.Find(left.PodUid, left.Name) is { } record
            && VolumePlanner.Next(Related(record), record, wanted: false) is { } step)
        {
            records.Put(record with { Phase = VolumePhase.InDoubt });
            await BackAsync(type, step, record, cancellationToken);
            if (step == VolumeStep.Unpublish) records.Put(record with { Phase = VolumePhase.Staged, Mounted = null });
            else records.Remove(record);
        }
    }

    /// <summary>The records that can affect this one. Most volumes have none, and a node can have 100,000.</summary>
    private IReadOnlyList<VolumeRecord> Related(VolumeRecord record) =>
        record.Device is not null || record.Source.IsForOnePod || HasFolderBySpecName(record) ? records.List() : [];

    private static bool HasFolderBySpecName(VolumeRecord record) => record.Type is CsiType.TypeName or NfsType.TypeName;

    private static string? Conflict(VolumeRecord record, VolumeRecord other)
    {
        if (other.PodUid != record.PodUid)
            return record.Source.IsForOnePod && other.Device == record.Device
                ? "volume uses the ReadWriteOncePod access mode and is already in use by another pod" : null;
        // Both would be mounted on the same folder. It cannot have another name, because CSI drivers read the volume's name from it.
        return other.Type == record.Type && HasFolderBySpecName(record)
            && other.Source.SpecName == record.Source.SpecName && other.Device != record.Device
            ? "the pod has an inline volume and a PersistentVolume of this name; rename the inline volume" : null;
    }

    private static async Task<VolumeRecord> ForwardAsync(IVolumeType type, VolumeStep step, VolumeRecord record, VolumeContext context,
        CancellationToken cancellationToken)
    {
        var isStage = step == VolumeStep.Stage;
        try
        {
            if (!isStage)
            {
                var mounted = await type.PublishAsync(context, cancellationToken);
                return record with { Mounted = mounted, Phase = VolumePhase.Published, IsNew = false };
            }

            if (record.Device is not null) await type.StageAsync(context, cancellationToken);
            return record with { Phase = VolumePhase.Staged };
        }
        catch (Exception e) when (IsExpected(e))
        {
            throw Failure((isStage, record.Source.IsBlock) switch
            {
                (true, false) => "MountVolume.MountDevice",
                (false, false) => "MountVolume.SetUp",
                (true, true) => "MapVolume.SetUpDevice",
                (false, true) => "MapVolume.MapPodDevice",
            }, record, e);
        }
    }

    private async Task BackAsync(IVolumeType type, VolumeStep step, VolumeRecord record, CancellationToken cancellationToken)
    {
        try
        {
            var (unpublish, unstage) = record.Source.IsBlock ? ("unmap_volume", "unmap_device") : ("volume_unmount", "unmount_device");
            if (step == VolumeStep.Unpublish)
                await metrics.TimeAsync(unpublish, record, () => type.UnpublishAsync(record, cancellationToken));
            if (step == VolumeStep.Unstage) await metrics.TimeAsync(unstage, record, () => type.UnstageAsync(record, cancellationToken));
        }
        catch (Exception e) when (IsExpected(e))
        {
            throw Failure(step == VolumeStep.Unpublish ? "UnmountVolume.TearDown" : "UnmountDevice", record, e);
        }
    }

    private static bool IsExpected(Exception e) =>
        e is VolumeException or ObjectUnavailableException or IOException or UnauthorizedAccessException;

    private static VolumeException Failure(string step, VolumeRecord record, Exception e) =>
        e is VolumeException { IsComplete: true } complete ? complete : VolumeException.InStep(step, record.Source.SpecName, e.Message, e);
}
