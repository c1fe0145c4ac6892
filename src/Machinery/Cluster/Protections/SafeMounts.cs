using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Cluster.Protections;

/// <summary>Changes the mounts in the OCI configuration of a container, for <see cref="RuntimeGuards"/>.</summary>
internal static class SafeMounts
{
    private const int MaxLinks = 40;

    /// <summary>The maximum length, in characters. A link whose path exceeded the kernel's limit could not be read.</summary>
    private const int LongestPath = 512;

    private static readonly string[] KernelFolders = ["/proc", "/sys", "/dev/pts"];

    /// <summary>The script reads the paths, and skips those with escapes.</summary>
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>For a terminal, crun creates /dev/console, which would be any file of the node if it were a link in a volume. No volume can
    /// be at /dev if that is mounted last. A volume that asks for /dev itself is safe, because crun then creates nothing.</summary>
    /// <exception cref="ClusterException">A mount in /dev is inside another one, where a link could redirect it.</exception>
    public static string MountDevLast(string config)
    {
        var root = JsonNode.Parse(config)!;
        var mounts = root["mounts"]!.AsArray();
        var inDev = mounts.Select(m => (Mount: m!, Path: Path.GetFullPath((string)m!["destination"]!, "/").TrimEnd('/')))
            .Where(m => IsInside(m.Path + "/", "/dev")).ToList();
        foreach (var (mount, path) in inDev)
        {
            if (inDev.Any(outer => outer.Path != "/dev" && IsInside(path, outer.Path)))
                throw new ClusterException($"{path} is inside another mount");
            mount["destination"] = path;
            mounts.Remove(mount);
            mounts.Add(mount);
        }
        return root.ToJsonString(Unescaped);
    }

    /// <summary>runc checks a path first and uses it later, so it must not look up anything in a folder that the pod can change. The links
    /// of the image, which cannot change, are resolved here. A container that may mount by itself is left as it is.</summary>
    /// <param name="image">The root folder of the container.</param>
    /// <param name="isRunsc">runsc also creates the working directory in that way, and sees the <c>/dev</c> of the image.</param>
    /// <exception cref="ClusterException">A volume is inside another one, or replaces a folder that runc uses.</exception>
    public static string Resolve(string config, string image, bool isRunsc = false)
    {
        var root = JsonNode.Parse(config)!;
        var capabilities = root["process"]?["capabilities"]?["bounding"]?.AsArray() ?? [];
        if (!isRunsc && capabilities.Any(c => (string?)c == "CAP_SYS_ADMIN") && root["linux"]?["uidMappings"] is null)
            return config;
        var volumes = new HashSet<string>(StringComparer.Ordinal);
        foreach (var mount in root["mounts"]!.AsArray().Where(m => (string?)m!["type"] == "bind"))
        {
            var path = Resolve((string)mount!["destination"]!, image, volumes, isRunsc);
            if (path is "" or "/dev" || KernelFolders.Any(folder => IsInside(path + "/", folder)))
                throw new ClusterException($"a volume cannot be mounted at {path}/");
            // runsc looks up all paths again after it has mounted them. Of two volumes at one path, it would serve the upper one
            // with the write access of the lower one.
            if (isRunsc && volumes.Any(volume => IsInside(volume + "/", path)))
                throw new ClusterException($"{path} covers another volume");
            mount["destination"] = path;
            volumes.Add(path);
        }
        if (isRunsc && root["process"]?["cwd"] is { } folder)
            root["process"]!["cwd"] = Resolve((string)folder!, image, volumes, isRunsc) is { Length: > 0 } path ? path : "/";
        return root.ToJsonString(Unescaped);
    }

    /// <returns>An absolute path without links; empty for the root.</returns>
    private static string Resolve(string destination, string image, HashSet<string> volumes, bool seesDev)
    {
        var (path, links) = ("", 0);
        var rest = new Stack<string>(Enumerable.Reverse(destination.Split('/')));
        while (rest.TryPop(out var step))
        {
            if (step is "" or ".") continue;
            if (volumes.Contains(path)) throw new ClusterException($"{destination} is inside the volume at {path}");
            var next = step == ".." ? path[..Math.Max(0, path.LastIndexOf('/'))] : $"{path}/{step}";
            if (next.Length > LongestPath || links > MaxLinks) throw new ClusterException($"{destination} has too many steps");
            // What the image has in /dev is covered by an empty file system, except with runsc.
            if ((!seesDev && IsInside(next, "/dev")) || new FileInfo(image + next).LinkTarget is not { } target)
            {
                path = next;
                continue;
            }
            links++;
            if (target.StartsWith('/')) path = "";
            foreach (var part in Enumerable.Reverse(target.Split('/'))) rest.Push(part);
        }
        return path;
    }

    private static bool IsInside(string path, string folder) => path.StartsWith(folder + "/", StringComparison.Ordinal);
}
