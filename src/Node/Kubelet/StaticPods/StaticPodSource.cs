using MiniKube.Node.Kubelet.Pods;

namespace MiniKube.Node.Kubelet.StaticPods;

/// <summary>Runs the pods whose manifests are in a folder. It needs no API server, because these pods may be the control plane.</summary>
public sealed class StaticPodSource(string folder, string nodeName, PodManager pods, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private List<(string File, DateTime Written, long Length)> _files = [];
    private volatile IReadOnlyList<Pod> _wanted = [];
    private volatile TaskCompletionSource? _renamed;

    /// <summary>The pods of the manifests, as last read.</summary>
    public IReadOnlyList<Pod> Wanted => _wanted;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var watcher = WatchNames();
        while (true)
        {
            var renamed = _renamed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (List(new DirectoryInfo(folder)) is var files && !files.SequenceEqual(_files)) Read(files);
            // The pod of a changed or returned manifest waits until the old one has ended and released its ports.
            foreach (var pod in _wanted.Where(p => !pods.Knows(p.Uid)))
                if (!pods.List().Any(other => other.Key == pod.Key && StaticManifest.IsStatic(other))) pods.Apply(pod);
            await renamed.Task.WaitAsync(Period, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>A manifest that is moved away is noticed at once. Changes within a file wait for the period: it may be half written.
    /// </summary>
    private FileSystemWatcher? WatchNames()
    {
        try
        {
            var watcher = new FileSystemWatcher(folder) { NotifyFilter = NotifyFilters.FileName };
            watcher.Deleted += (_, _) => _renamed?.TrySetResult();
            watcher.Renamed += (_, _) => _renamed?.TrySetResult();
            watcher.EnableRaisingEvents = true;
            return watcher;
        }
        catch (Exception e) when (e is ArgumentException or IOException)
        {
            return null; // the folder does not exist yet, or the machine has no watches left
        }
    }

    private List<(string File, DateTime Written, long Length)> List(DirectoryInfo manifests)
    {
        try
        {
            return !manifests.Exists ? [] : [.. manifests.EnumerateFiles().Where(f => !f.Name.StartsWith('.'))
                .Select(f => f.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? f).Where(f => f.Exists)
                .Select(f => (f.FullName, f.LastWriteTimeUtc, f.Length)).OrderBy(f => f.FullName, StringComparer.Ordinal)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.StaticPodInvalid(manifests.FullName, e.Message);
            return _files;
        }
    }

    private void Read(List<(string File, DateTime Written, long Length)> files)
    {
        var found = new Dictionary<string, Pod>(StringComparer.Ordinal);
        foreach (var (file, _, length) in files)
        {
            try
            {
                if (length > StaticManifest.MaxBytes) throw new FormatException($"it is larger than {StaticManifest.MaxBytes} bytes");
                var pod = StaticManifest.Parse(length == 0 ? "" : File.ReadAllText(file), nodeName);
                if (!found.TryAdd(pod.Key, pod)) throw new FormatException($"another file has the pod {pod.Key} already");
            }
            catch (Exception e) when (e is FormatException or IOException)
            {
                log.StaticPodInvalid(file, e.Message);
            }
        }
        foreach (var gone in _wanted.Where(p => found.GetValueOrDefault(p.Key)?.Uid != p.Uid)) pods.Remove(gone.Uid);
        (_files, _wanted) = (files, [.. found.Values]);
    }
}
