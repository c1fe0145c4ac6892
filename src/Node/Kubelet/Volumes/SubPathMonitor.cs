namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Removes subPath mounts that take too much of the node's mount table, which is read for every container start. The table lists
/// their current paths, so a pod can make it arbitrarily large by moving a mounted folder into a deep one.</summary>
public sealed class SubPathMonitor(KubeletPaths paths, TimeProvider time, ILogger log)
{
    /// <summary>An escaped character, such as <c>\040</c>, takes four bytes.</summary>
    private const int MaxBytes = 4 * SubPathMounts.MaxTotalLength;
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly HashSet<string> _watched = new(StringComparer.Ordinal);

    public SubPathMounts Begin(string podUid, string container) => new(this, paths.SubPaths(podUid, container), container, log);

    /// <summary>Reads the mount table only while a container with subPaths is starting.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Period, time, cancellationToken);
            lock (_gate)
            {
                if (_watched.Count == 0) continue;
            }
            try
            {
                foreach (var folder in Oversized(MountTable.Read())) Detach(folder);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                log.CleanUpFailed(e.Message);
            }
        }
    }

    /// <summary>Yields the subPath folder of a container as soon as it exceeds the limit, before the rest of the table is read.</summary>
    public IEnumerable<string> Oversized(IEnumerable<MountEntry> mounts)
    {
        var (sizes, pods) = (new Dictionary<string, long>(StringComparer.Ordinal), paths.Pods + "/");
        foreach (var (point, rootBytes, _) in mounts.Where(m => m.Point.StartsWith(pods, StringComparison.Ordinal)))
        {
            if (point[pods.Length..].Split('/') is not [_, KubeletPaths.SubPathsFolder, _, _]) continue;
            var folder = Path.GetDirectoryName(point)!;
            sizes[folder] = sizes.GetValueOrDefault(folder) + rootBytes;
            if (sizes[folder] > MaxBytes && sizes.Remove(folder)) yield return folder;
        }
    }

    /// <summary>Unmounts the subPaths of a starting container. Further calls have no effect.</summary>
    public void Detach(string folder)
    {
        lock (_gate)
        {
            if (!_watched.Remove(folder)) return;
            Posix.Unmount(folder);
        }
        log.CleanedUp("subPath mounts whose paths are too long", folder);
    }

    internal void Watch(string folder)
    {
        lock (_gate) _watched.Add(folder);
    }

    internal void Forget(string folder)
    {
        lock (_gate) _watched.Remove(folder);
    }
}
