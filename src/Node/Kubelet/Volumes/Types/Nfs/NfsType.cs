using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Volumes.Types.Nfs;

/// <summary>An export of an NFS server, mounted once for each pod. As in Kubernetes, <c>fsGroup</c> has no effect on it. Whether it is
/// mounted is read from the mount table, because any call on the folder blocks while the server is down.</summary>
/// <param name="mount">Usually from <see cref="NfsMount.NewRunner"/>.</param>
public sealed class NfsType(KubeletPaths paths, Func<NfsMount, CancellationToken, Task> mount, TimeProvider time) : IVolumeType
{
    public const string TypeName = "kubernetes.io/nfs";

    private static readonly TimeSpan MountTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    public string Name => TypeName;

    public bool SupportsMountOptions => true;

    public bool Handles(ResolvedVolume volume) => Source(volume) is not null && !volume.IsBlock;

    public async Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var (volume, source) = (context.Source, Source(context.Source)!);
        var target = paths.Volume(context.Pod.Uid, Name, volume.SpecName);
        if (!Posix.IsMountPoint(target))
        {
            var options = volume.Persistent?.Spec?.MountOptions ?? [];
            if (source.ReadOnly == true || OnlyReadsClaim(context.Pod, volume)) options = [.. options, "ro"];
            await MountAsync(new NfsMount(source.Server, source.Path, target, options), cancellationToken);
        }
        var meter = VolumeMeter.OfFileSystem(target);
        return new MountedVolume(target, source.ReadOnly == true || volume.IsReadOnly)
        {
            Meter = meter,
            CheckServer = token => EndsInTimeAsync(meter.RefreshAsync(), token),
        };
    }

    /// <summary>Removes the empty mount point too. After that, a mount left running by a killed kubelet cannot put the server's files
    /// into the pod's folder, which is deleted next.</summary>
    public async Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        var target = paths.Volume(record.PodUid, Name, record.Source.SpecName);
        // The kernel detaches the mount at once, but may then wait for the server.
        await EndsInTimeAsync(Task.Factory.StartNew(
            () => Posix.Unmount(target), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default), cancellationToken);
        if (Posix.IsMountPoint(target)) throw new VolumeException($"{target} is still mounted");
        if (Directory.Exists(target)) Directory.Delete(target, recursive: false);
    }

    private static NFSVolumeSource? Source(ResolvedVolume volume) =>
        volume.Persistent is { } persistent ? persistent.Spec?.Nfs : volume.Volume.Nfs;

    /// <summary>Volumes of a pod that name the same claim share one mount.</summary>
    private static bool OnlyReadsClaim(Pod pod, ResolvedVolume volume) => volume.IsReadOnly && !(pod.Spec?.Volumes ?? []).Any(
        v => v.PersistentVolumeClaim is { ReadOnly: not true } other && other.ClaimName == volume.Volume.PersistentVolumeClaim!.ClaimName);

    private async Task MountAsync(NfsMount request, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(request.Target);
        using var timeout = new CancellationTokenSource(MountTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await mount(request, either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new VolumeException($"mount failed: timed out waiting for the NFS server {request.Server}", e);
        }
        // With an option such as nofail, mount can report success, and the pod would write to the node's disk.
        if (!Posix.IsMountPoint(request.Target)) throw new VolumeException($"mount failed: {request.Source} was not mounted");
    }

    private async Task<bool> EndsInTimeAsync(Task call, CancellationToken cancellationToken)
    {
        await call.WaitAsync(ResponseTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return call.IsCompleted;
    }
}
