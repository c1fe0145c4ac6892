namespace MiniKube.Node.Kubelet.Resources;

/// <summary>A kernel can be built or booted without accounting for swap. A container with a limit for it would not start there.</summary>
public static class SwapController
{
    /// <summary>The root of cgroup v2 has no limits, and v1 has a folder for each controller, so the subfolders count too.</summary>
    public static bool IsAvailable(string mount = "/sys/fs/cgroup") => Directory.Exists(mount) && Directory.GetDirectories(mount)
        .Append(mount).Any(folder => File.Exists($"{folder}/memory.swap.max") || File.Exists($"{folder}/memory.memsw.limit_in_bytes"));
}
