using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>Works out what a container sees at a mount path.</summary>
internal static class LocalMounts
{
    public static PodMount Scratch(string mountPath) => new($"/{Clean(mountPath)}", IsScratch: true, []);

    /// <summary>As with the kubelet, a <paramref name="subPath"/> that the volume does not have is an empty folder.</summary>
    public static PodMount Of(string mountPath, string subPath, IEnumerable<KeyValuePair<string, VolumeFile>> volume)
    {
        var root = Clean(subPath);
        SortedDictionary<string, PodFile> files = new(StringComparer.Ordinal);
        foreach (var (name, file) in volume)
        {
            var path = VolumeFiles.CleanPath(name);
            if (root.Length == 0 || $"{path}/".StartsWith($"{root}/", StringComparison.Ordinal))
                files[path] = new PodFile(path[root.Length..].TrimStart('/'), (UnixFileMode)file.Mode, file.Content);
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
