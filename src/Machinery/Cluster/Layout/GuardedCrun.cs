using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>
/// A script that containerd runs in place of crun. crun follows links in a container with the privileges of the node, and a pod can put
/// links anywhere, also in /dev: with its image, or with a volume whose mount path leads there.
/// </summary>
public static class GuardedCrun
{
    /// <summary>The hidden command of mk that calls <see cref="MountDevLast"/> for a file.</summary>
    public const string Command = "mount-dev-last";

    /// <summary>
    /// If /dev itself is a link, crun creates devices where it points to on the node. If /dev/null is one, crun opens its target as the
    /// output of the container. That is checked afterwards, because a volume can change at any time; the container has not started by then.
    /// <para>While a container is created, its process still has the root folder of the node. A working directory that links to it
    /// (<c>/proc/PID/root</c>) would give that to another process of the pod, so none is started meanwhile. The lock is in the current
    /// folder, which is that of the pod's shim. A process that the pod stops halfway has inherited the lock, and keeps it.</para>
    /// </summary>
    private static string Script(ClusterPaths paths) => $$"""
        #!/bin/sh
        refuse() { echo "{\"level\":\"error\",\"msg\":\"$1\"}" >>"$log"; exit 1; }
        lock() { exec 9>>crun.lock && flock "$1" --wait 60 9 || refuse "another process of the pod has not finished starting"; }
        option= bundle= terminal=
        for last; do
          case $option in
            --root) root=$last ;; --log) log=$last ;; --bundle) bundle=$last ;; --pid-file) file=$last ;; --console-socket) terminal=1 ;;
            --process) lock --shared ;;
          esac
          option=$last
        done
        [ -n "$bundle" ] || exec crun "$@"
        [ ! -L "$bundle/rootfs/dev" ] || refuse "/dev must not be a symbolic link in the image"
        [ -z "$terminal" ] || "{{paths.Binary("mk")}}" {{Command}} "$bundle/config.json" ||
          refuse "could not arrange the mounts in /dev; with a terminal, they must not be nested"
        lock --exclusive
        crun "$@" && flock --unlock 9 || exit
        read -r pid <"$file"
        [ -c "/proc/$pid/fd/1" ] || [ "/proc/$pid/fd/1" -ef /proc/$$/fd/1 ] && exit
        crun --root "$root" delete --force "$last"
        refuse "/dev/null and /dev/pts must not be replaced by a volume"

        """;

    /// <summary>Its name is that of the runtime handler.</summary>
    public static string FileOf(int n, ClusterPaths paths) => Path.Combine(paths.Node(n), "bin", "crun");

    /// <summary>Replaces the file atomically, because a running node may be using it.</summary>
    public static void Write(int n, ClusterPaths paths)
    {
        var file = FileOf(n, paths);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file + ".new", Script(paths));
        File.SetUnixFileMode(file + ".new", UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.Move(file + ".new", file, overwrite: true);
    }

    /// <summary>For a terminal, crun creates /dev/console, which would be any file of the node if it were a link in a volume. No volume can
    /// be at /dev if that is mounted last. A volume that asks for /dev itself is safe, because crun then creates nothing.</summary>
    /// <param name="config">The OCI configuration of a container.</param>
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
        return root.ToJsonString();

        static bool IsInside(string path, string folder) => path.StartsWith(folder + "/", StringComparison.Ordinal);
    }
}
