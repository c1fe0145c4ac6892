using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>Imports the local images into the containerd of a node.</summary>
public static class NodeImages
{
    private const int ImportAttempts = 3;
    private const string PulledType = "application/vnd.oci.image.manifest.v1+json";

    /// <summary>Waits for containerd, and imports the archives with an image that it lacks. A kubelet removes unused images when the disk
    /// is full, so an earlier import does not count. Neither does an incomplete one. The images are on the disk when this returns.
    /// </summary>
    /// <returns>False if all images were present.</returns>
    public static async Task<bool> ImportAsync(string socket, IReadOnlyList<string> archives, TimeProvider time,
        CancellationToken cancellationToken)
    {
        await WaitForSocketAsync(socket, time, cancellationToken).ConfigureAwait(false);
        var store = new ImageStore(socket);
        foreach (var archive in archives) store.RemoveDamagedBlobs(archive);
        // REF TYPE DIGEST STATUS ... UNPACKED. The command fails if an image is damaged, but lists all.
        // An image that a kubelet has pulled under one of these names has the other type, and never has the archives of its layers.
        var check = await RunCtrAsync(socket, ["images", "check"], cancellationToken).ConfigureAwait(false);
        var present = Rows(check.Output).Where(row => row is [_, _, _, "complete", .., "true"] or [_, PulledType, ..])
            .Select(row => row[0]);
        var missing = archives.Where(archive => ImageArchive.NamesIn(archive).Except(present).Any()).ToList();
        foreach (var archive in missing) (await RunImportAsync(socket, [archive], cancellationToken).ConfigureAwait(false)).Require();
        await store.SyncAsync(cancellationToken).ConfigureAwait(false);
        return missing.Count > 0;
    }

    /// <exception cref="ClusterException">The node's containerd is not running, or is paused.</exception>
    public static void RequireRuntime(LocalCluster cluster, int node)
    {
        if (cluster.Spec.ExternalRuntime is not null) return;
        var runtime = cluster.Processes.First(p => p.Spec.Kind == ProcessKind.Containerd && p.Spec.Node == node);
        runtime.Container?.RequirePid();
        if (runtime.Find() is not { } stat) throw new ClusterException($"{runtime.Name} is not running; start it with `mk up`");
        if (stat.IsPaused) throw new ClusterException($"{runtime.Name} is paused; continue it with `mk resume {runtime.Name}`");
    }

    /// <summary>Imports an uncompressed archive. Its images take their names from those that the node has, and are on the disk
    /// when this returns.</summary>
    /// <param name="alias">A further name for the only image of the archive, or null.</param>
    /// <param name="fullNames">For each name in the archive, the one under which pods look for the image.</param>
    /// <exception cref="ClusterException">containerd has refused it.</exception>
    public static async Task LoadAsync(string socket, string archive, string? alias, IReadOnlyDictionary<string, string> fullNames,
        CancellationToken cancellationToken)
    {
        string[] naming = alias is null ? [] : [$"--index-name={alias}"];
        var store = new ImageStore(socket);
        await Task.Run(() => store.RemoveDamagedBlobs(archive), cancellationToken).ConfigureAwait(false);
        var import = await RunImportAsync(socket, [.. naming, archive], cancellationToken).ConfigureAwait(false);
        var isForeign = import.Error.Contains("filtered out", StringComparison.Ordinal)
            || import.Error.Contains("no match for platform", StringComparison.Ordinal);
        if (import.ExitCode != 0 && !isForeign) throw new ClusterException(import.Error.Trim());
        var present = (await CtrAsync(socket, ["images", "ls", "-q"], cancellationToken).ConfigureAwait(false)).Select(row => row[0]);
        if (import.ExitCode != 0 || fullNames.Keys.Except(present).Any())
            throw new ClusterException($"not built for the platform of the nodes, linux/{ImageArchive.NodeArchitecture}");
        await store.SyncAsync(cancellationToken).ConfigureAwait(false);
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
        return Rows(result.Require());
    }

    private static string[][] Rows(string output)
    {
        const StringSplitOptions words = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        return [.. output.Split('\n', words).Select(line => line.Split(' ', words))];
    }

    /// <summary>After a power cut, an import can fail because of what the interrupted one has left. That is cleared away.</summary>
    private static async Task<ToolResult> RunImportAsync(string socket, string[] arguments, CancellationToken cancellationToken)
    {
        var store = new ImageStore(socket);
        using var turn = await store.BeginImportAsync(cancellationToken).ConfigureAwait(false);
        // An import does not write a manifest of which containerd has a record, even if the file is gone.
        var blobs = await CtrAsync(socket, ["content", "ls", "-q"], cancellationToken).ConfigureAwait(false);
        if (blobs.Select(row => row[0]).Where(store.HasLost).ToArray() is [_, ..] lost)
            await CtrAsync(socket, ["content", "rm", .. lost], cancellationToken).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            var result = await RunCtrAsync(socket, ["images", "import", .. arguments], cancellationToken).ConfigureAwait(false);
            if (result.ExitCode == 0 || attempt == ImportAttempts) return result;
            // containerd itself removes a folder that is in its way.
            if (!store.RestoreLostFolders(result.Error) && !result.Error.Contains("file exists", StringComparison.Ordinal)) return result;
        }
    }

    private static Task<ToolResult> RunCtrAsync(string socket, string[] arguments, CancellationToken cancellationToken) =>
        Tool.RunAsync("ctr", ["-a", socket, "-n", "k8s.io", .. arguments], cancellationToken: cancellationToken);

    private static async Task WaitForSocketAsync(string socket, TimeProvider time, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (true)
        {
            var version =
                await Tool.RunAsync("ctr", ["-a", socket, "--connect-timeout", "2s", "version"],
                    cancellationToken: cancellationToken).ConfigureAwait(false);
            if (version.ExitCode == 0) return;
            if (time.GetElapsedTime(begin) > LocalCluster.DefaultTimeout)
                throw new ClusterException($"containerd does not respond at {socket}: {version.Error.Trim()}");
            await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken).ConfigureAwait(false);
        }
    }
}
