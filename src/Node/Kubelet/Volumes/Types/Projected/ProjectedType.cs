using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Volumes.Types.Projected;

/// <summary>The memory in which the volumes with files from the API are kept.</summary>
public interface IProjectedStorage
{
    /// <summary>Called whenever a file is added to a new version of a volume, with its size so far.</summary>
    /// <exception cref="VolumeException">It is too large for any pod.</exception>
    void CheckSize(long bytes);

    /// <summary>Called before a new version of a volume is written to its folder.</summary>
    /// <exception cref="VolumeException">There is no room for it.</exception>
    void MakeRoom(VolumeContext context, string folder, long bytes);

    /// <summary>Removes a volume.</summary>
    void Release(string podUid, string volume);
}

/// <summary>configMap, secret, downwardAPI and projected: files that come from the API and follow it. The first three are projections of a
/// single source.</summary>
public sealed class ProjectedType(KubeletPaths paths, ProjectedSources sources, AtomicWriter writer, IProjectedStorage storage)
    : IVolumeType
{
    /// <summary>Shorter than the two minutes that the shortest-lived token has left when it is due for renewal.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    /// <summary>No event reports that somebody has deleted or edited the files on the node.</summary>
    private static readonly TimeSpan RepairInterval = TimeSpan.FromMinutes(5);

    public string Name => "kubernetes.io/projected";

    public bool Handles(ResolvedVolume volume) => ProjectedSources.Projection(volume.Volume) is not null;

    public async Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var folder = SharedFolder(context.Pod.Uid, context.Source.Volume);
        // Running containers have mounted the folder that an older kubelet has made.
        if (Directory.Exists(paths.Projected) && !Directory.Exists(folder))
            folder = paths.ProjectedVolume(context.Pod.Namespace, context.Pod.Uid, context.Source.Name);
        var mounted = new MountedVolume(folder, ReadOnly: true) { FollowsApi = true, NeedsRelabel = true };
        try
        {
            return await UpdateAsync(context, mounted, cancellationToken);
        }
        catch (ObjectUnavailableException e) when (!e.IsOverLimit && AtomicWriter.HasContent(folder))
        {
            // What is on disk was right when it was last seen: a pod must be able to restart without the API server.
            return mounted with { RefreshAt = context.Now + RetryInterval };
        }
    }

    private async Task<MountedVolume> UpdateAsync(VolumeContext context, MountedVolume mounted, CancellationToken cancellationToken)
    {
        var projection = ProjectedSources.Projection(context.Source.Volume)!;
        try
        {
            var content = new Content(storage) { RefreshAt = context.Now + RepairInterval };
            foreach (var source in projection.Sources ?? [])
            {
                var refresh = await sources.ProjectAsync(context.Pod, context.Source.Name, source, projection.DefaultMode, context.Facts,
                    content.Add, cancellationToken);
                if (refresh < content.RefreshAt) content.RefreshAt = refresh;
            }
            storage.MakeRoom(context, mounted.HostPath, content.Bytes);
            PrepareFolder(mounted.HostPath, context);
            writer.Write(mounted.HostPath, content.Files, context.FsGroup);
            return mounted with { RefreshAt = content.RefreshAt };
        }
        catch (Exception e) when (e is VolumeException or ObjectUnavailableException { IsOverLimit: true }
            && AtomicWriter.HasContent(mounted.HostPath))
        {
            // The volume keeps its previous content, but its tokens must not expire.
            foreach (var token in (projection.Sources ?? []).Select(s => s.ServiceAccountToken).OfType<ServiceAccountTokenProjection>())
            {
                try
                {
                    var (file, _) = await sources.TokenAsync(context.Pod, token, projection.DefaultMode, cancellationToken);
                    AtomicWriter.Replace(mounted.HostPath, token.Path, file, context.FsGroup);
                }
                catch (VolumeException)
                {
                    // The service account may have been deleted. Containers must still be able to restart, with the old token.
                }
            }
            return mounted with { RefreshAt = context.Now + RetryInterval, Warning = e.Message };
        }
    }

    /// <summary>Gives the folder the mode that it has in Kubernetes, where it is an emptyDir: on the disk for a ConfigMap, and otherwise in
    /// memory. Containers mount it read-only, and on the node it lies in a private folder.</summary>
    private static void PrepareFolder(string folder, VolumeContext context)
    {
        var mode = (UnixFileMode)0b111_111_111;
        if (context.Source.Volume.ConfigMap is null) mode |= UnixFileMode.StickyBit;
        if (context.FsGroup is not null) mode |= UnixFileMode.SetGroup;
        if (Directory.CreateDirectory(folder).UnixFileMode == mode) return;
        if (context.FsGroup is { } group) Posix.ChangeOwner(folder, -1, group);
        File.SetUnixFileMode(folder, mode);
    }

    public Task UnpublishAsync(VolumeRecord record, CancellationToken cancellationToken)
    {
        VolumeFolders.Remove(SharedFolder(record.PodUid, record.Source.Volume));
        storage.Release(record.PodUid, record.Name);
        return Task.CompletedTask;
    }

    private sealed class Content(IProjectedStorage storage)
    {
        /// <summary>What a file or folder takes, even if it is empty.</summary>
        private static readonly long EntryBytes = Environment.SystemPageSize;

        public Dictionary<string, VolumeFile> Files { get; } = new(StringComparer.Ordinal);

        public DateTimeOffset RefreshAt { get; set; }

        /// <summary>The size of all added files, including those that were replaced later.</summary>
        public long Bytes { get; private set; }

        /// <summary>Adds the files one by one, because all of them together may not fit into memory.</summary>
        /// <exception cref="VolumeException">They are too large.</exception>
        public void Add(IEnumerable<KeyValuePair<string, VolumeFile>> more)
        {
            foreach (var (path, file) in more)
            {
                Bytes += file.Content.Length + (EntryBytes * (1 + path.Count(c => c == '/')));
                storage.CheckSize(Bytes);
                Files[path] = file;
            }
        }
    }

    // Where the volume is if the pod has no tmpfs of its own. Secrets and tokens stay in memory; the rest may touch the disk.
    private string SharedFolder(string podUid, Volume volume)
    {
        if (volume.ConfigMap is not null) return paths.Volume(podUid, "kubernetes.io/configmap", volume.Name);
        if (volume.DownwardAPI is not null) return paths.Volume(podUid, "kubernetes.io/downward-api", volume.Name);
        return volume.Secret is not null
            ? paths.MemoryVolume(podUid, "kubernetes.io/secret", volume.Name)
            : paths.MemoryVolume(podUid, "kubernetes.io/projected", volume.Name);
    }
}
