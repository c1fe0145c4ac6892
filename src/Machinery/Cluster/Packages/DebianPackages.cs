using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Packages;

/// <summary>Installs the Debian packages that a cluster needs.</summary>
internal static class DebianPackages
{
    /// <summary>A file that exists if a package is installed, and the package.</summary>
    private static readonly (string File, string Package)[] Needed =
    [
        ("/usr/bin/containerd", "containerd"),
        ("/usr/bin/crun", "crun"),
        ("/usr/sbin/runc", "runc"),
        ("/usr/lib/cni/bridge", "containernetworking-plugins"),
        ("/usr/sbin/iptables", "iptables"),
        ("/usr/sbin/nft", "nftables"),
        ("/usr/sbin/conntrack", "conntrack"),
        ("/usr/sbin/haproxy", "haproxy"),
        ("/usr/bin/nsenter", "util-linux"),
        ("/bin/ip", "iproute2"),
        ("/bin/busybox", "busybox-static"),
        ("/usr/bin/etcdctl", "etcd-client"),
        ("/usr/bin/kubectl", "kubernetes-client"),
    ];

    public static IReadOnlyList<string> Missing() =>
        [.. Needed.Where(n => !IsInstalled(n.File, Environment.GetEnvironmentVariable("PATH") ?? "", File.Exists)).Select(n => n.Package)];

    /// <summary>
    /// A program may be anywhere on the path. A CNI plugin must be in its folder: iproute2 installs another program called <c>bridge</c>.
    /// </summary>
    /// <param name="file">Where Debian installs it.</param>
    /// <param name="path">Folders separated by colons.</param>
    public static bool IsInstalled(string file, string path, Func<string, bool> exists) =>
        exists(file) || (!file.StartsWith("/usr/lib/", StringComparison.Ordinal)
            && path.Split(':').Any(folder => folder.Length > 0 && exists(Path.Combine(folder, Path.GetFileName(file)))));

    /// <exception cref="ClusterException">Not root, or apt-get failed.</exception>
    public static async Task InstallAsync(IReadOnlyList<string> packages, CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess)
            throw new ClusterException(
                $"required packages are missing; run as root, or install them first: apt-get install {string.Join(' ', packages)}");
        (string, string)[] environment = [("DEBIAN_FRONTEND", "noninteractive")];
        (await Tool.RunAsync("apt-get", ["update", "-qq"], environment: environment,
            cancellationToken: cancellationToken).ConfigureAwait(false)).Require();
        (await Tool.RunAsync("apt-get", ["install", "-y", "-qq", "--no-install-recommends", .. packages], environment: environment,
            cancellationToken: cancellationToken).ConfigureAwait(false)).Require();
    }
}
