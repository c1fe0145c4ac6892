using MiniKube.Machinery.Api.Rules.ContainerInputs;

namespace MiniKube.Testing.Host.Local;

/// <param name="Path">Relative to the mount. Empty if the mount is this file.</param>
internal sealed record LocalFile(string Path, int Mode, byte[] Content);

/// <summary>What a container sees at one mount path.</summary>
/// <param name="IsScratch">A folder that starts empty and belongs to the program.</param>
internal sealed record LocalMount(string Path, bool IsScratch, IReadOnlyList<LocalFile> Files)
{
    public bool IsFile => Files is [{ Path: "" }];

    public static LocalMount Scratch(string mountPath) => new($"/{Clean(mountPath)}", IsScratch: true, []);

    /// <summary>As with the kubelet, a <paramref name="subPath"/> that the volume does not have is an empty folder.</summary>
    public static LocalMount Of(string mountPath, string subPath, IEnumerable<KeyValuePair<string, VolumeFile>> volume)
    {
        var root = Clean(subPath);
        SortedDictionary<string, LocalFile> files = new(StringComparer.Ordinal);
        foreach (var (name, file) in volume)
        {
            var path = VolumeFiles.CleanPath(name);
            if (root.Length == 0 || $"{path}/".StartsWith($"{root}/", StringComparison.Ordinal))
                files[path] = new LocalFile(path[root.Length..].TrimStart('/'), file.Mode, file.Content);
        }

        return new($"/{Clean(mountPath)}", IsScratch: false, [.. files.Values]);
    }

    private static string Clean(string path)
    {
        Stack<string> parts = [];
        foreach (var part in path.Split('/'))
        {
            if (part == "..") parts.TryPop(out _);
            else if (part is not ("" or ".")) parts.Push(part);
        }

        return string.Join('/', parts.Reverse());
    }
}
