using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Grpc.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>Volumes that a CSI driver mounts. A driver is only asked to undo what it may have done: the folder for a step is created before
/// the driver is called, and removed when the driver has undone the step.</summary>
public sealed class CsiType(
    CsiDrivers drivers, CsiAttachments attachments, IStorageObjects objects, ITokenSource tokens, KubeletPaths paths) : IVolumeType
{
    public const string TypeName = "kubernetes.io/csi";
    private static readonly TimeSpan RepublishEvery = TimeSpan.FromMinutes(1);

    public string Name => TypeName;

    public bool SupportsMountOptions => true;

    public bool Handles(ResolvedVolume volume) =>
        volume.Persistent is { } persistent ? persistent.Spec?.Csi is not null : volume.Volume.Csi is not null;

    public string? DeviceOf(ResolvedVolume volume) => volume.Persistent?.Spec?.Csi is { } csi
        ? VolumeAttachments.UniqueNameOf(csi.VolumeHandle, csi.Driver)
        : null;

    public async Task StageAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        try
        {
            var use = await UseAsync(context, cancellationToken);
            if (!use.Driver.Stages) return;
            var request = new CsiV1.NodeStageVolumeRequest
            {
                VolumeId = use.Volume.Handle,
                StagingTargetPath = StagingIfAny(use.Volume, use.Driver),
                VolumeCapability = use.Capability,
                PublishContext = { use.Attachment },
                VolumeContext = { new Dictionary<string, string>(use.Volume.Attributes) },
                Secrets = { await SecretAsync(use.Volume.StageSecret, cancellationToken) },
            };
            Directory.CreateDirectory(Staging(use.Volume));
            await use.Driver.StageAsync(request, cancellationToken);
        }
        catch (ObjectUnavailableException) when (Posix.IsMountPoint(Target(context.Pod.Uid, context.Source)))
        {
            // It was mounted by an earlier kubelet. A container must be able to restart without the API server.
        }
    }

    public async Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var target = Target(context.Pod.Uid, context.Source);
        var wasMounted = Posix.IsMountPoint(target);
        if (context.Source.IsBlock)
            StandardVolumePaths.LinkWithinPod(paths.VolumeDevice(context.Pod.Uid, TypeName, context.Source.SpecName), target);
        try
        {
            var use = await UseAsync(context, cancellationToken);
            var request = await DescribeAsync(context, use, target, cancellationToken);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            await use.Driver.PublishAsync(request, cancellationToken);
            if (context.FsGroup is { } group && !use.Driver.MountsForGroup && CsiRequests.ChangesGroup(use.Volume, use.Spec))
                VolumeOwnership.Apply(target, group,
                    wasMounted ? "OnRootMismatch" : context.Pod.Spec?.SecurityContext?.FsGroupChangePolicy, cancellationToken);
            var again = use.Spec.RequiresRepublish == true;
            return Mounted(use.Volume, use.Driver, target) with
            {
                RefreshAt = again ? context.Now + RepublishEvery : null,
                FollowsApi = again,
            };
        }
        catch (ObjectUnavailableException) when (wasMounted)
        {
            var volume = CsiVolume.Of(context.Source, context.Pod.Uid, context.Pod.Namespace);
            return Mounted(volume, await drivers.FindAsync(volume.Driver, cancellationToken), target);
        }
    }

    public async Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        var target = Target(record.PodUid, record.Source);
        var folder = Path.GetDirectoryName(target)!;
        if (!Directory.Exists(folder)) return;
        var volume = CsiVolume.Of(record.Source, record.PodUid, "");
        await (await drivers.FindAsync(volume.Driver, cancellationToken)).UnpublishAsync(volume.Handle, target, cancellationToken);
        RemoveUnmounted(target, folder);
    }

    public async Task UnstageAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        var volume = CsiVolume.Of(record.Source, record.PodUid, "");
        var staging = Staging(volume);
        if (!Directory.Exists(staging)) return;
        await (await drivers.FindAsync(volume.Driver, cancellationToken)).UnstageAsync(volume.Handle, staging, cancellationToken);
        RemoveUnmounted(staging, Path.GetDirectoryName(staging)!);
    }

    /// <summary>Later calls look up the driver again, because it may have been restarted.</summary>
    private MountedVolume Mounted(CsiVolume volume, CsiDriver driver, string target) => new(target, volume.IsReadOnly)
    {
        Meter = driver.HasStats ? new VolumeMeter(() => MeasureAsync(volume, target))
            : volume.IsBlock ? null : VolumeMeter.OfFileSystem(target),
        NeedsRelabel = !volume.IsReadOnly && SeLinux.HasLabels(target),
        Expand = volume.IsEphemeral ? null : (bytes, token) => ExpandAsync(volume, target, bytes, token),
    };

    private async Task<VolumeUsage> MeasureAsync(CsiVolume volume, string target)
    {
        var driver = await drivers.FindAsync(volume.Driver, CancellationToken.None);
        return await driver.MeasureAsync(
            new() { VolumeId = volume.Handle, VolumePath = driver.PathOf(target), StagingTargetPath = StagingIfAny(volume, driver) },
            CancellationToken.None);
    }

    private async Task ExpandAsync(CsiVolume volume, string target, long bytes, CancellationToken cancellationToken)
    {
        var driver = await drivers.FindAsync(volume.Driver, cancellationToken);
        if (!driver.Expands)
            throw new VolumeException($"NodeExpand is not supported by the CSI driver {driver.Name}", new NotSupportedException());
        await driver.ExpandAsync(new CsiV1.NodeExpandVolumeRequest
        {
            VolumeId = volume.Handle,
            VolumePath = driver.PathOf(target),
            StagingTargetPath = StagingIfAny(volume, driver),
            CapacityRange = new CsiV1.CapacityRange { RequiredBytes = bytes },
            VolumeCapability = CsiRequests.Capability(volume, driver.KnowsSingleWriter, group: null),
            Secrets = { await SecretAsync(volume.ExpandSecret, cancellationToken) },
        }, cancellationToken);
    }

    /// <summary>Everything that is known about a volume when it is staged or published.</summary>
    private sealed record Use(CsiVolume Volume, CsiDriver Driver, CSIDriverSpec Spec, CsiV1.VolumeCapability Capability,
        IDictionary<string, string> Attachment);

    private async Task<Use> UseAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var volume = CsiVolume.Of(context.Source, context.Pod.Uid, context.Pod.Namespace);
        var driver = await drivers.FindAsync(volume.Driver, cancellationToken);
        var spec = (await objects.FindAsync<CSIDriver>(null, volume.Driver, cancellationToken))?.Spec;
        CsiRequests.CheckLifecycle(volume, spec);
        var attachment = volume.IsEphemeral || spec?.AttachRequired == false
            ? new Dictionary<string, string>()
            : await AttachmentAsync(volume, driver, spec, cancellationToken);
        var capability = CsiRequests.Capability(volume, driver.KnowsSingleWriter, driver.MountsForGroup ? context.FsGroup : null);
        return new Use(volume, driver, spec ?? new CSIDriverSpec(), capability, new Dictionary<string, string>(attachment));
    }

    private async Task<IReadOnlyDictionary<string, string>> AttachmentAsync(CsiVolume volume, CsiDriver driver, CSIDriverSpec? spec,
        CancellationToken cancellationToken)
    {
        try
        {
            return await attachments.WaitAsync(volume.Driver, volume.Handle, cancellationToken);
        }
        catch (VolumeException e) when (e.InnerException is RpcException { StatusCode: StatusCode.ResourceExhausted }
            && spec?.NodeAllocatableUpdatePeriodSeconds > 0)
        {
            // The scheduler has relied on a limit that is too high. If this update fails, the periodic one reports it.
            await drivers.UpdateLimitAsync(driver, cancellationToken);
            throw new VolumeException(e.Message, new AttachLimitException());
        }
    }

    private async Task<CsiV1.NodePublishVolumeRequest> DescribeAsync(VolumeContext context, Use use, string target,
        CancellationToken cancellationToken)
    {
        var request = new CsiV1.NodePublishVolumeRequest
        {
            VolumeId = use.Volume.Handle,
            StagingTargetPath = StagingIfAny(use.Volume, use.Driver),
            TargetPath = use.Driver.PathOf(target),
            VolumeCapability = use.Capability,
            Readonly = use.Volume.IsReadOnly,
            PublishContext = { use.Attachment },
            VolumeContext = { new Dictionary<string, string>(CsiRequests.Context(use.Volume, use.Spec, context.Pod)) },
            Secrets = { await SecretAsync(use.Volume.PublishSecret, cancellationToken) },
        };
        if (use.Spec.TokenRequests is { Count: > 0 } wanted)
        {
            var map = use.Spec.ServiceAccountTokenInSecrets == true ? request.Secrets : request.VolumeContext;
            map[CsiRequests.Tokens] = await TokensAsync(context.Pod, wanted, cancellationToken);
        }
        return request;
    }

    private async Task<string> TokensAsync(Pod pod, IReadOnlyList<TokenRequest> wanted, CancellationToken cancellationToken)
    {
        var answer = new JsonObject();
        foreach (var request in wanted)
        {
            var token = await tokens.GetAsync(pod, request.Audience, request.ExpirationSeconds ?? 3600, cancellationToken);
            answer[request.Audience] = new JsonObject
            {
                ["token"] = token.Token,
                ["expirationTimestamp"] = token.ExpiresAt.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", null),
            };
        }
        return answer.ToJsonString();
    }

    private async Task<IDictionary<string, string>> SecretAsync(SecretReference? reference, CancellationToken cancellationToken)
    {
        if (reference?.Name is not { Length: > 0 } name) return new Dictionary<string, string>();
        var secret = await objects.FindAsync<Secret>(reference.Namespace, name, cancellationToken)
            ?? throw new VolumeException($"secrets \"{name}\" not found");
        return (secret.Data ?? new Dictionary<string, byte[]>()).ToDictionary(d => d.Key, d => Encoding.UTF8.GetString(d.Value));
    }

    // What is still mounted belongs to the driver, and must not be deleted.
    private static void RemoveUnmounted(string path, string folder)
    {
        if (Posix.IsMountPoint(path)) throw new VolumeException($"{path} is still mounted after the driver has unmounted it");
        FolderRemoval.Remove(folder);
    }

    private string Target(string podUid, ResolvedVolume source) => Path.Combine(paths.Volume(podUid, TypeName, source.SpecName), "mount");

    private string StagingIfAny(CsiVolume volume, CsiDriver driver) =>
        driver.Stages && !volume.IsEphemeral ? driver.PathOf(Staging(volume)) : "";

    private string Staging(CsiVolume volume) =>
        paths.CsiStaging(volume.Driver, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(volume.Handle))));
}
