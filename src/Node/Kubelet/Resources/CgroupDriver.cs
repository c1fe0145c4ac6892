namespace MiniKube.Node.Kubelet.Resources;

/// <summary>Who creates the cgroups of pods and writes their limits. The container runtime must use the same driver.</summary>
public enum CgroupDriver
{
    Cgroupfs,
    Systemd,
}

/// <summary>Translates between the names of <see cref="CgroupPath"/> and the paths in the cgroup file system. With systemd,
/// <c>/kubepods/ns-shop/podU</c> is <c>/kubepods.slice/kubepods-ns_shop.slice/kubepods-ns_shop-podU.slice</c>.</summary>
public static class CgroupDrivers
{
    private const string Slice = ".slice";

    /// <summary>The value of the flag and of the configuration's field.</summary>
    public static string Text(this CgroupDriver driver) => driver == CgroupDriver.Systemd ? "systemd" : "cgroupfs";

    public static string PathOf(this CgroupDriver driver, string name)
    {
        if (driver == CgroupDriver.Cgroupfs) return name;
        var steps = name.Replace('-', '_').Split('/', StringSplitOptions.RemoveEmptyEntries);
        return "/" + string.Join('/', steps.Select((_, i) => string.Join('-', steps[..(i + 1)]) + Slice));
    }

    /// <summary>The last step of the name of a slice; null for another cgroup. Namespaces and UIDs contain no underscores.</summary>
    internal static string? LastStepOf(string slicePath) => slicePath.EndsWith(Slice, StringComparison.Ordinal)
        ? Path.GetFileNameWithoutExtension(slicePath).Split('-')[^1].Replace('_', '-')
        : null;
}
