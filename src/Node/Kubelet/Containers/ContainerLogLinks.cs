using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Keeps a link <c>POD_NAMESPACE_CONTAINER-ID.log</c> to the log of each container, for log shippers. The links lead to the
/// standard path, which is what a shipper has mounted. Errors of the file system are only logged. Thread-safe.</summary>
public sealed class ContainerLogLinks(IContainerRuntime runtime, KubeletPaths paths, ILogger log)
{
    private const int MaxNameLength = 255;
    private const string Extension = ".log";

    public void Add(Pod pod, string container, string id, string logFile) => Add(Name(pod.Name, pod.Namespace, container, id), logFile);

    /// <summary>Removes the links to a log file, or to all files in a folder.</summary>
    public void RemoveTo(string path)
    {
        if (path.Length > 0) Try(() => LinksTo(path).ForEach(link => link.Delete()));
    }

    /// <summary>Creates the links that are missing, and removes those of containers that the runtime does not have.</summary>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        // The links are read first, so that a container that starts meanwhile keeps its link.
        var unused = LinksTo(paths.Logs).ToDictionary(link => link.Name, StringComparer.Ordinal);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var container in await runtime.ListContainersAsync(null, cancellationToken))
        {
            string Label(string key) => container.Labels.GetValueOrDefault(key, "");
            var name = Name(Label(RuntimeLabels.PodName), Label(RuntimeLabels.PodNamespace), container.Metadata.Name, container.Id);
            if (!seen.Add(name) || unused.Remove(name)) continue;
            var file = (await runtime.ContainerStatusAsync(container.Id, cancellationToken))?.LogPath;
            if (File.Exists(file)) Add(name, file);
        }
        foreach (var link in unused.Values) Try(link.Delete);
    }

    private static string Name(string pod, string ns, string container, string id)
    {
        var name = $"{pod}_{ns}_{container}-{id}";
        return name[..Math.Min(name.Length, MaxNameLength - Extension.Length)] + Extension;
    }

    private void Add(string name, string logFile) => Try(() =>
    {
        var link = Path.Combine(Directory.CreateDirectory(paths.ContainerLogs).FullName, name);
        // A name that was cut off can be that of an earlier container.
        File.Delete(link);
        File.CreateSymbolicLink(link, paths.Standard.ToStandard(logFile));
    });

    private List<FileInfo> LinksTo(string path)
    {
        var (folder, prefix) = (new DirectoryInfo(paths.ContainerLogs), paths.Standard.ToStandard(path).TrimEnd('/') + "/");
        if (!folder.Exists) return [];
        return [.. folder.EnumerateFiles().Where(f => $"{f.LinkTarget}/".StartsWith(prefix, StringComparison.Ordinal))];
    }

    private void Try(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.CleanUpFailed($"the links in {paths.ContainerLogs}: {e.Message}");
        }
    }
}
