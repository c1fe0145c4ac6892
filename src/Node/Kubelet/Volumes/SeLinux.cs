namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>What the node's kernel says about SELinux.</summary>
internal static class SeLinux
{
    /// <summary>True in the permissive mode too.</summary>
    public static bool IsEnabled => File.Exists("/sys/fs/selinux/enforce");

    /// <summary>Whether the file system of a path keeps a label for each file.</summary>
    /// <param name="path">Absolute and without links.</param>
    /// <param name="mounts">The lines of <c>/proc/self/mounts</c>.</param>
    public static bool HasLabels(string path, IEnumerable<string> mounts) => mounts.Select(line => line.Split(' '))
        .LastOrDefault(fields => fields.Length > 3 && $"{path}/".StartsWith(
            fields[1].Replace("\\040", " ", StringComparison.Ordinal).TrimEnd('/') + "/", StringComparison.Ordinal))
        ?[3].Split(',').Contains("seclabel") == true;

    /// <summary>Does not touch the mount point itself, whose server may be down.</summary>
    public static bool HasLabels(string mountPoint) =>
        IsEnabled && HasLabels(Posix.AsInMountTable(mountPoint), File.ReadLines("/proc/self/mounts"));
}
