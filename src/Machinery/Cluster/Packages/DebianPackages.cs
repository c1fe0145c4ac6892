using MiniKube.Machinery.Cluster.Machine;

namespace MiniKube.Machinery.Cluster.Packages;

/// <param name="File">Where Debian installs it.</param>
/// <param name="Package">Its package in Debian. Other distributions mostly use the same name.</param>
/// <param name="IsRequired">False for a tool that only the user needs.</param>
internal sealed record NeededProgram(string File, string Package, bool IsRequired = true);

/// <summary>The programs that a cluster needs, and their Debian packages.</summary>
internal static class DebianPackages
{
    /// <summary>Debian, Fedora, and the plugins' own release, which Arch follows.</summary>
    private static readonly string[] CniFolders = ["/usr/lib/cni", "/usr/libexec/cni", "/opt/cni/bin"];

    private static readonly string[] CniPlugins = ["ptp", "host-local", "portmap", "loopback"];

    /// <summary>The first folder with all CNI plugins that nodes use; null if there is none.</summary>
    public static string? CniFolder(Func<string, bool> exists) => Array.Find(CniFolders, f => CniPlugins.All(p => exists($"{f}/{p}")));

    public static IReadOnlyList<NeededProgram> Missing(ClusterSpec spec) =>
        Missing(spec, Environment.GetEnvironmentVariable("PATH") ?? "", File.Exists);

    /// <remarks>Installing busybox-static would remove the machine's own busybox, and rebuild its initramfs.</remarks>
    public static IReadOnlyList<NeededProgram> Missing(ClusterSpec spec, string path, Func<string, bool> exists)
    {
        NeededProgram[] needed =
        [
            new("/usr/bin/containerd", "containerd"),
            new("/usr/bin/ctr", "containerd"),
            new("/usr/bin/crun", "crun"),
            new("/usr/sbin/runc", "runc"),
            new($"{CniFolder(exists) ?? CniFolders[0]}/ptp", "containernetworking-plugins"),
            new("/usr/sbin/iptables", "iptables"),
            new("/usr/sbin/nft", "nftables"),
            new("/usr/sbin/conntrack", "conntrack"),
            new("/usr/sbin/haproxy", "haproxy"),
            new("/usr/bin/nsenter", "util-linux"),
            new("/usr/bin/setpriv", "util-linux"),
            new("/usr/bin/awk", "mawk"),
            new("/usr/bin/find", "findutils"),
            new("/bin/ip", "iproute2"),
            new("/bin/busybox", "busybox"),
            .. spec.HasResolver ? [new("/usr/sbin/dnsmasq", "dnsmasq-base")] : Array.Empty<NeededProgram>(),
            // crun and the kubelet reach systemd through D-Bus, which a minimal Debian lacks.
            .. spec.Machine is { HasSystemd: true } ? [new("/lib/systemd/system/dbus.socket", "dbus")] : Array.Empty<NeededProgram>(),
            new("/sbin/mkfs.ext4", "e2fsprogs", IsRequired: false),
            new("/usr/bin/etcdctl", "etcd-client", IsRequired: spec.HasStaticPods),
            new("/usr/bin/kubectl", "kubernetes-client", IsRequired: false),
        ];
        return [.. needed.Where(n => !IsInstalled(n.File, path, exists))];
    }

    /// <summary>What to say on a machine without apt.</summary>
    public static IEnumerable<MachineProblem> Problems(IEnumerable<NeededProgram> missing) =>
        from program in missing
        group program by program.IsRequired into programs
        let names = string.Join(", ", programs.Select(p => p.File.EndsWith("/ptp", StringComparison.Ordinal)
            ? $"the CNI plugins (in {string.Join(" or ", CniFolders)})"
            : Path.GetFileName(p.File)))
        select new MachineProblem(programs.Key, $"programs are missing: {names}",
            programs.Key ? "They cannot be installed without apt." : "The cluster runs without them, but some examples need them.",
            $"install them; in Debian their packages are {string.Join(' ', programs.Select(p => p.Package).Distinct())}");

    /// <summary>
    /// A program may be anywhere on the path. A CNI plugin must be in its folder: iproute2 installs another program called <c>bridge</c>.
    /// </summary>
    /// <param name="file">Where Debian installs it.</param>
    /// <param name="path">Folders separated by colons.</param>
    public static bool IsInstalled(string file, string path, Func<string, bool> exists) =>
        exists(file) || (!file.StartsWith("/usr/lib/", StringComparison.Ordinal)
            && path.Split(':').Any(folder => folder.Length > 0 && exists(Path.Combine(folder, Path.GetFileName(file)))));
}
