using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Integration.Tests.Parts;

/// <summary>The real containerd, configured as for the first node of a local cluster.</summary>
internal static class RunningContainerd
{
    /// <param name="runc">A program to use in place of runc.</param>
    public static async Task<ChildProcess> StartAsync(ClusterPaths paths, string runc = "runc",
        IEnumerable<(string Name, string Value)>? environment = null)
    {
        Directory.CreateDirectory(paths.Node(1));
        await File.WriteAllTextAsync(ContainerdProcess.ConfigFile(1, paths), ContainerdProcess.Config(1, paths, runc));

        // The test runner hides the machine's authorities with a path that is not a folder, which Go refuses.
        (string, string)[] variables = [("SSL_CERT_DIR", "/nonexistent"), .. environment ?? []];
        return ChildProcess.Start("containerd", ["--config", ContainerdProcess.ConfigFile(1, paths)], variables);
    }

    /// <summary>crun refuses a machine with both versions of cgroups, so version 2 is hidden from it, as on the nodes of mk up.</summary>
    /// <returns>The path of a script that runs it.</returns>
    public static async Task<string> CrunAsync(TemporaryFolder folder)
    {
        await File.WriteAllTextAsync(folder["crun"], """
            #!/bin/sh
            list=/sys/fs/cgroup/unified/cgroup.controllers
            exec unshare --mount sh -c "[ ! -e $list ] || mount --bind /dev/null $list; exec crun \"\$@\"" crun "$@"
            """);
        File.SetUnixFileMode(folder["crun"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return folder["crun"];
    }
}
