using System.Text;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Which <c>VOLUME</c>s of an image get a folder. All paths are absolute, and pass through no link of the image.</summary>
/// <param name="Mounted">None of these is inside another one.</param>
/// <param name="Subfolders">The <c>VOLUME</c>s that are inside one of <paramref name="Mounted"/>.</param>
/// <param name="Blocked">Those that the runtime could not mount, because of what the container has inside them.</param>
internal sealed record ImageVolumePlan(IReadOnlyList<string> Mounted, IReadOnlyList<string> Subfolders, IReadOnlyList<string> Blocked)
{
    private const int MaxSteps = 256, MaxPathBytes = 1024, MaxNameBytes = 255;

    private static readonly string[] KernelFolders = ["/proc", "/sys", "/dev"];

    /// <summary>Unlike containerd, this leaves out a <c>VOLUME</c> inside a volume of the pod. It would hide the data there, and what the
    /// container then writes would be lost.</summary>
    /// <param name="image">The folder in which the image is mounted. It must not change.</param>
    /// <param name="mounts">The other mount paths of the container.</param>
    /// <param name="mayNest">Whether the runtime can mount a volume inside another one.</param>
    /// <param name="workingDir">The working directory, if that must not be in a volume.</param>
    public static ImageVolumePlan Of(string image, IEnumerable<string> volumes, IEnumerable<string> mounts, bool mayNest,
        string? workingDir)
    {
        var others = mounts.Select(path => (Depth: Depth(path), Path: Resolve(image, path) ?? path)).ToList();
        var cwd = workingDir is null ? null : Resolve(image, workingDir);
        var wanted = volumes.Select(path => Resolve(image, path)).OfType<string>().Distinct().Order(StringComparer.Ordinal)
            .Where(path => path.Length > 0 && CanBeFolder(image, path))
            .Where(path => !KernelFolders.Concat(others.Select(other => other.Path)).Any(outer => IsAtOrIn(path, outer))).ToList();
        // Runtimes mount shorter paths first. A volume that the pod reaches through a link could therefore be covered.
        var blocked = wanted.FindAll(path => (cwd is not null && IsAtOrIn(cwd, path))
            || others.Exists(other => IsAtOrIn(other.Path, path) && (!mayNest || other.Depth <= Depth(path))));
        var possible = wanted.Except(blocked).ToList();
        var inner = possible.FindAll(path => possible.Exists(outer => outer != path && IsAtOrIn(path, outer)));
        return new([.. possible.Except(inner)], inner, blocked);
    }

    /// <summary>Follows links as the container would, so the result never leaves the image.</summary>
    /// <returns>Empty for the root; null if the path is too long, or its links do not end.</returns>
    private static string? Resolve(string image, string start)
    {
        var path = "";
        var rest = new Stack<string>(Enumerable.Reverse(start.Split('/')));
        for (var steps = 0; rest.TryPop(out var step); steps++)
        {
            if (steps == MaxSteps || step.Contains('\0') || Encoding.UTF8.GetByteCount(step) > MaxNameBytes) return null;
            if (step is "" or ".") continue;
            var next = step == ".." ? path[..Math.Max(0, path.LastIndexOf('/'))] : $"{path}/{step}";
            if (Encoding.UTF8.GetByteCount(next) > MaxPathBytes) return null;
            if (new FileInfo(image + next).LinkTarget is not { } target)
            {
                path = next;
                continue;
            }
            if (target.StartsWith('/')) path = "";
            foreach (var part in Enumerable.Reverse(target.Split('/'))) rest.Push(part);
        }
        return path;
    }

    private static bool CanBeFolder(string image, string path) =>
        path.Length == 0 || (!File.Exists(image + path) && CanBeFolder(image, path[..path.LastIndexOf('/')]));

    private static int Depth(string path) => Path.GetFullPath(path.Replace('\0', '_'), "/").TrimEnd('/').Count(c => c == '/');

    private static bool IsAtOrIn(string path, string folder) => $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal);
}
