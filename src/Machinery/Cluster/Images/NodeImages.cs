using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>Imports the local images into the containerd of a node.</summary>
public static class NodeImages
{
    /// <summary>Waits for containerd, and imports the archives with an image that it lacks. A kubelet removes unused images when the disk
    /// is full, so an earlier import does not count.</summary>
    /// <returns>False if all images were present.</returns>
    public static async Task<bool> ImportAsync(string socket, IReadOnlyList<string> archives, TimeProvider time,
        CancellationToken cancellationToken)
    {
        await WaitForSocketAsync(socket, time, cancellationToken).ConfigureAwait(false);
        var present = (await CtrAsync(socket, ["images", "ls", "-q"], cancellationToken).ConfigureAwait(false)).Select(row => row[0]);
        var missing = archives.Where(archive => ImageArchive.NamesIn(archive).Except(present).Any()).ToList();
        foreach (var archive in missing) await CtrAsync(socket, ["images", "import", archive], cancellationToken).ConfigureAwait(false);
        return missing.Count > 0;
    }

    /// <exception cref="ClusterException">The node's containerd is not running, or is paused.</exception>
    public static void RequireRuntime(LocalCluster cluster, int node)
    {
        var runtime = cluster.Processes.First(p => p.Spec.Kind == ProcessKind.Containerd && p.Spec.Node == node);
        runtime.Container?.RequirePid();
        if (runtime.Find() is not { } stat) throw new ClusterException($"{runtime.Name} is not running; start it with `mk up`");
        if (stat.IsPaused) throw new ClusterException($"{runtime.Name} is paused; continue it with `mk resume {runtime.Name}`");
    }

    /// <summary>Imports an uncompressed archive. Its images take their names from those that the node has.</summary>
    /// <param name="alias">A further name for the only image of the archive, or null.</param>
    /// <param name="fullNames">For each name in the archive, the one under which pods look for the image.</param>
    /// <exception cref="ClusterException">containerd has refused it.</exception>
    public static async Task LoadAsync(string socket, string archive, string? alias, IReadOnlyDictionary<string, string> fullNames,
        CancellationToken cancellationToken)
    {
        string[] naming = alias is null ? [] : [$"--index-name={alias}"];
        var import = await RunCtrAsync(socket, ["images", "import", .. naming, archive], cancellationToken).ConfigureAwait(false);
        var isForeign = import.Error.Contains("filtered out", StringComparison.Ordinal)
            || import.Error.Contains("no match for platform", StringComparison.Ordinal);
        if (import.ExitCode != 0 && !isForeign) throw new ClusterException(import.Error.Trim());
        var present = (await CtrAsync(socket, ["images", "ls", "-q"], cancellationToken).ConfigureAwait(false)).Select(row => row[0]);
        if (import.ExitCode != 0 || fullNames.Keys.Except(present).Any())
            throw new ClusterException($"not built for the platform of the nodes, linux/{ImageArchive.NodeArchitecture}");
        foreach (var (name, full) in fullNames.Where(n => n.Key != n.Value))
            await CtrAsync(socket, ["images", "tag", "--force", name, full], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives an image a further name, which another one may have had.</summary>
    internal static Task TagAsync(string socket, string image, string name, CancellationToken cancellationToken) =>
        CtrAsync(socket, ["images", "tag", "--force", image, name], cancellationToken);

    /// <summary>Removes the images that differ from this one only in their tag, unless a container uses them.</summary>
    public static async Task RemoveOtherTagsAsync(string socket, string name, CancellationToken cancellationToken)
    {
        var repository = name[..(name.LastIndexOf(':') + 1)];
        var images = await CtrAsync(socket, ["images", "ls"], cancellationToken).ConfigureAwait(false); // REF TYPE DIGEST ...
        var containers = await CtrAsync(socket, ["containers", "ls"], cancellationToken).ConfigureAwait(false); // CONTAINER IMAGE ...
        var kept = containers.Select(row => row[1]).Append(name).ToHashSet(StringComparer.Ordinal);
        // An image's ID is one of its names, and would keep it on the disk.
        string[] unused =
        [
            .. images.GroupBy(row => row[2], row => row[0])
                .Where(names => !names.Any(kept.Contains) && names.Any(n => n.StartsWith(repository, StringComparison.Ordinal)))
                .SelectMany(names => names),
        ];
        if (unused.Length > 0) await CtrAsync(socket, ["images", "rm", .. unused], cancellationToken).ConfigureAwait(false);
    }

    /// <returns>The words of each line of the output.</returns>
    private static async Task<string[][]> CtrAsync(string socket, string[] arguments, CancellationToken cancellationToken)
    {
        var result = await RunCtrAsync(socket, arguments, cancellationToken).ConfigureAwait(false);
        const StringSplitOptions words = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        return [.. result.Require().Split('\n', words).Select(line => line.Split(' ', words))];
    }

    private static Task<ToolResult> RunCtrAsync(string socket, string[] arguments, CancellationToken cancellationToken) =>
        Tool.RunAsync("ctr", ["-a", socket, "-n", "k8s.io", .. arguments], cancellationToken: cancellationToken);

    private static async Task WaitForSocketAsync(string socket, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            var version =
                await Tool.RunAsync("ctr", ["-a", socket, "--connect-timeout", "2s", "version"],
                    cancellationToken: cancellationToken).ConfigureAwait(false);
            if (version.ExitCode == 0) return;
            if (attempt == 60) throw new ClusterException($"containerd does not respond at {socket}: {version.Error.Trim()}");
            await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken).ConfigureAwait(false);
        }
    }
}
