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
        var result = await Tool.RunAsync("ctr", ["-a", socket, "-n", "k8s.io", .. arguments], cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        const StringSplitOptions words = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        return [.. result.Require().Split('\n', words).Select(line => line.Split(' ', words))];
    }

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
