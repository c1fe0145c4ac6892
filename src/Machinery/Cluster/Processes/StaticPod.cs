using System.Globalization;
using System.Text.Json;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>A process that the kubelet of a control-plane node runs as long as its manifest is in the node's folder of manifests.</summary>
/// <param name="Node">The number of the node.</param>
/// <param name="Name">That of the manifest, and of the container: <c>etcd</c>.</param>
public sealed record StaticPod(int Node, string Name)
{
    public const string Namespace = "kube-system";

    public string PodName => $"{Name}-{ClusterNetwork.NodeName(Node)}";

    public string Manifest(ClusterPaths paths) => Path.Combine(paths.Manifests(Node), Name + ".yaml");

    /// <summary>Where a manifest with changes of the user is while the process is stopped.</summary>
    public string EditedManifest(ClusterPaths paths) => Path.Combine(paths.Node(Node), "kubernetes", Name + ".yaml.stopped");

    /// <summary>The manifest as <c>mk up</c> has planned it. <c>mk start</c> copies it to its place.</summary>
    public string PlannedManifest(ClusterPaths paths) => Path.Combine(paths.Node(Node), "planned", Name + ".yaml");
}

/// <summary>Finds the process of a static pod in the files of containerd, which are there without a kubelet and an API server.</summary>
/// <param name="logLink">Is kept pointing to the log of the latest container.</param>
internal sealed class StaticPodFinder(StaticPod pod, ClusterPaths paths, string logLink)
{
    private readonly ProcessFinder _finder = new();
    private volatile ProcessRecord? _last;

    /// <summary>The name of the executable. Only root can read containerd's files, so other users find the process by this.</summary>
    public string? Program { get; init; }

    /// <summary>Null if it is not running.</summary>
    public ProcessRecord? Find()
    {
        if (_last is { } last && _finder.Find(last) is not null) return last;
        if (!Environment.IsPrivilegedProcess) return _last = ProcessFinder.InCgroup(NodeCgroup.Root(pod.Node), Program);
        try
        {
            var restarts = LinkLog();
            var containers = paths.Containers(pod.Node);
            return _last = Directory.EnumerateDirectories(containers).Select(c => Read(c, restarts)).FirstOrDefault(r => r is not null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // containerd has not run a container yet
        }
    }

    /// <summary>Null unless it is the pod's container, and runs.</summary>
    private ProcessRecord? Read(string container, int restarts)
    {
        try
        {
            using var config = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(container, "config.json")));
            var labels = config.RootElement.GetProperty("annotations");
            string? Label(string name) => labels.TryGetProperty("io.kubernetes.cri." + name, out var value) ? value.GetString() : null;
            if ((Label("sandbox-namespace"), Label("sandbox-name"), Label("container-name"))
                != (StaticPod.Namespace, pod.PodName, pod.Name))
                return null;
            var file = new FileInfo(Path.Combine(container, "init.pid"));
            var pid = int.Parse(File.ReadAllText(file.FullName), CultureInfo.InvariantCulture);
            // After a crash of the node, the files remain, and the pid may belong to another process.
            return File.ReadAllText($"/proc/{pid}/cgroup").Contains(Path.GetFileName(container), StringComparison.Ordinal)
                && ProcessStat.Read(pid) is { IsAlive: true } stat
                    ? new ProcessRecord { Pid = pid, StartTicks = stat.StartTicks, StartedAt = file.LastWriteTimeUtc, Restarts = restarts }
                    : null;
        }
        catch (Exception e) when (e is IOException or JsonException or FormatException or KeyNotFoundException)
        {
            return null; // it is just being created or removed
        }
    }

    /// <returns>How often the container was restarted, which is the name of its log.</returns>
    private int LinkLog()
    {
        var latest = FolderListing.Folders(paths.PodLogs(pod.Node), $"{StaticPod.Namespace}_{pod.PodName}_*")
            .SelectMany(logs => FolderListing.Files(logs, "*.log", SearchOption.AllDirectories))
            .Select(log => new FileInfo(log))
            .MaxBy(log => log.LastWriteTimeUtc);
        if (latest is null) return 0;
        if (new FileInfo(logLink).LinkTarget != latest.FullName)
        {
            var temporary = $"{logLink}.{Guid.NewGuid():N}";
            File.CreateSymbolicLink(temporary, latest.FullName);
            File.Move(temporary, logLink, overwrite: true);
        }

        return int.TryParse(Path.GetFileNameWithoutExtension(latest.Name), CultureInfo.InvariantCulture, out var restarts) ? restarts : 0;
    }
}
