using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.StaticPods;

/// <summary>Runs the pods whose manifests are in a folder, or the pod of a single file. It needs no API server, because these pods may be
/// the control plane.</summary>
public sealed class StaticPodSource(string folder, string nodeName, PodManager pods, IContainerRuntime runtime, TimeProvider time,
    ILogger log)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private readonly TaskCompletionSource _applied = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _unreadable = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private List<(string File, DateTime Written, long Length)>? _files;
    private volatile IReadOnlyList<Pod>? _wanted;
    private volatile TaskCompletionSource? _renamed;

    /// <summary>The pods of the manifests, as last read; null before the first time.</summary>
    public IReadOnlyList<Pod>? Wanted => _wanted;

    /// <summary>Completes when the manifests have been applied for the first time. Until then, their pods look like orphans.</summary>
    public Task Applied => _applied.Task;

    /// <summary>Completes with <see cref="Applied"/>, or earlier if the manifests cannot be read.</summary>
    public Task Tried => Task.WhenAny(Applied, _unreadable.Task);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var watcher = WatchNames();
        for (var isTakenOver = false; ;)
        {
            var renamed = _renamed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            ReadIfChanged();
            if (_wanted is { } wanted && (isTakenOver = isTakenOver || await EndLeftoversAsync(wanted, cancellationToken)))
            {
                // The pod of a changed or returned manifest waits until the old one has ended and released its ports.
                foreach (var pod in wanted.Where(p => !pods.Knows(p.Uid)))
                    if (!pods.List().Any(other => other.Key == pod.Key && StaticManifest.IsStatic(other))) pods.Apply(pod);
                _applied.TrySetResult();
            }
            await renamed.Task.WaitAsync(Period, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Ends the pods whose manifests were changed or removed while no kubelet ran.</summary>
    /// <returns>False if the runtime does not respond yet.</returns>
    private async Task<bool> EndLeftoversAsync(IReadOnlyList<Pod> wanted, CancellationToken cancellationToken)
    {
        try
        {
            var running = (await runtime.ListPodSandboxesAsync(null, cancellationToken)).Select(OrphanCollector.PodOf);
            foreach (var pod in running.Where(p => StaticManifest.IsStatic(p) && wanted.All(w => w.Uid != p.Uid))) pods.RemoveOrphan(pod);
            return true;
        }
        catch (RuntimeException)
        {
            return false;
        }
    }

    /// <summary>A manifest that is moved away is noticed at once, so that its container is not restarted meanwhile.</summary>
    private FileSystemWatcher? WatchNames()
    {
        try
        {
            var watcher = new FileSystemWatcher(folder) { NotifyFilter = NotifyFilters.FileName };
            watcher.Deleted += (_, _) => _renamed?.TrySetResult();
            watcher.Renamed += (_, _) => _renamed?.TrySetResult();
            FileWatching.Start(watcher);
            return watcher;
        }
        catch (Exception e) when (e is ArgumentException or IOException)
        {
            return null; // it is not a folder yet, or the machine has no watches left
        }
    }

    /// <summary>If a file cannot be read, all pods stay as they are until it can.</summary>
    private void ReadIfChanged()
    {
        try
        {
            var manifests = new DirectoryInfo(folder);
            var found = manifests.Exists ? manifests.EnumerateFiles().Where(f => !f.Name.StartsWith('.')) : [new FileInfo(folder)];
            var files = found.Where(f => f.Exists)
                .Select(f => f.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? f).Where(f => f.Exists)
                .Select(f => (f.FullName, f.LastWriteTimeUtc, f.Length)).OrderBy(f => f.FullName, StringComparer.Ordinal).ToList();
            if (_files?.SequenceEqual(files) != true) Read(files);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.StaticPodInvalid(folder, e.Message);
            _unreadable.TrySetResult();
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
            catch (FormatException e)
            {
                log.StaticPodInvalid(file, e.Message);
            }
        }
        foreach (var gone in (_wanted ?? []).Where(p => found.GetValueOrDefault(p.Key)?.Uid != p.Uid)) pods.Remove(gone.Uid);
        (_files, _wanted) = (files, [.. found.Values]);
    }
}
