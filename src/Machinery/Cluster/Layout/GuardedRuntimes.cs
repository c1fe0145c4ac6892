using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>
/// The scripts that containerd runs in place of crun, runc and runsc. These follow links in a container with the privileges of the node,
/// and a pod can put links anywhere, also in /dev: with its image, or with a volume whose mount path leads there.
/// </summary>
public static class GuardedRuntimes
{
    public const string Crun = "crun";
    public const string Runc = "runc";

    /// <summary>gVisor, if its <see cref="RuntimeShim"/> is installed.</summary>
    public const string Runsc = "runsc";

    /// <summary>The hidden command of mk that calls <see cref="ArrangeMounts"/>.</summary>
    public const string Command = "arrange-mounts";

    private const string MountCheck = "check-mounts.awk";

    /// <summary>A shell function that fails, and writes the reason to the log from which containerd reads it.</summary>
    private const string Refuse = """refuse() { echo "{\"level\":\"error\",\"msg\":\"$1\"}" >>"$log"; exit 1; }""";

    /// <summary>crun up to 1.14.2 refuses the versions 1.2 and 1.3 of the OCI specification, which containerd 2 writes. These only add
    /// optional fields, and newer versions of crun ignore the number.</summary>
    private const string OlderVersion = """-e 's/^{"ociVersion":"1\.[2-9][^"]*"/{"ociVersion":"1.0.2"/'""";

    /// <summary>The maximum number of terminals per container. By default, all containers of a machine share 3,072.</summary>
    private const int MaxTerminals = 1024;

    /// <summary>
    /// If /dev itself is a link, the runtime creates devices at its target on the node. If /dev/null is one, it opens the target as the
    /// output of the container. That and the read-only volumes are checked afterwards, because a volume can change at any time; the
    /// container has not started by then, and other containers cannot look into it.
    /// <para>While a container is created, its process still has the root folder of the node. A working directory that links to it
    /// (<c>/proc/PID/root</c>) would give that to another process of the pod, so none is started meanwhile. The lock is in the current
    /// folder, which is that of the pod's shim. A process that the pod stops halfway has inherited the lock, and keeps it.</para>
    /// </summary>
    private static string Script(string runtime, ClusterPaths paths) => $$"""
        #!/bin/sh
        PATH="{{RuntimeCopies.Folder(paths)}}:$PATH"
        {{Refuse}}
        discard() { {{runtime}} --root "$root" delete --force "$last"; refuse "$1"; }
        lock() { exec 9>>runtime.lock && flock "$1" --wait 60 9 || refuse "another process of the pod has not finished starting"; }
        arrange() { "{{paths.Binary("mk")}}" {{Command}} {{runtime}} "$bundle" || refuse "$1"; }
        option= bundle= terminal=
        for last; do
          case $option in
            --root) root=$last ;; --log) log=$last ;; --bundle) bundle=$last ;; --pid-file) file=$last ;; --console-socket) terminal=1 ;;
            --process) lock --shared ;;
          esac
          option=$last
        done
        [ -n "$bundle" ] || exec {{runtime}} "$@"
        [ ! -L "$bundle/rootfs/dev" ] || refuse "/dev must not be a symbolic link in the image"
        sed -i -e 's/"type":"devpts","source":"devpts","options":\[/&"max={{MaxTerminals}}",/' \
          {{(runtime == Crun ? OlderVersion : "")}} "$bundle/config.json" || refuse "could not limit the terminals of the container"
        {{Arrangement(runtime)}}
        lock --exclusive
        {{runtime}} "$@" && flock --unlock 9 || exit
        read -r pid <"$file"
        [ -c "/proc/$pid/fd/1" ] || [ "/proc/$pid/fd/1" -ef /proc/$$/fd/1 ] ||
          discard "/dev/null and /dev/pts must not be replaced by a volume"
        # A pod can create very long lines, which mawk reads in quadratic time. The check refuses a mount table above 8 MB.
        shorten() { cut -b -32768 "$@"; }
        head -c 16000000 "/proc/$pid/mountinfo" | shorten |
          { shorten /proc/self/mountinfo | LC_ALL=C awk -f "${0%/*}/{{MountCheck}}" "$bundle/config.json" /dev/fd/0 /dev/fd/3; } 3<&0 &&
          exit
        [ $? != 3 ] || discard "the mount table of the container is too large: it has too many mounts, or their paths are too long"
        discard "volumes must not be mounted at /, in /proc or /sys, or through symbolic links that change during the mount"

        """;

    /// <summary>Disables gVisor's overlay, which prevents containerd from removing failed containers, and its file cache, which keeps old
    /// versions of Secrets in memory. Also limits gVisor's own logs, because a pod can fill them and they are not rotated.</summary>
    private static string RunscScript(ClusterPaths paths) => $$"""
        #!/bin/sh
        {{Refuse}}
        option= bundle=
        for last; do
          case $option in
            --bundle) bundle=$last ;;
            --user-log) ln -sf /dev/null "$last"; mv -f "${last%/*}/gvisor_panic.log" "${last%/*}/gvisor_panic.old" 2>/dev/null ;;
          esac
          case $last in --log=*) log=${last#*=} ;; esac
          option=$last
        done
        [ -z "$bundle" ] || "{{paths.Binary("mk")}}" {{Command}} {{Runsc}} "$bundle" ||
          refuse "with gVisor, volumes and the working directory must not be inside a volume, \
        and no volume at the path of another one, at / or /dev, or in /proc or /sys"
        exec {{Runsc}} --overlay2=none --dcache=0 "$@"

        """;

    private static string Arrangement(string runtime) => runtime == Runc
        ? """arrange "with runc, volumes must not be mounted inside other volumes, at / or /dev, or in /proc, /sys or /dev/pts" """
        : """[ -z "$terminal" ] || arrange "could not arrange the mounts in /dev; with a terminal, they must not be nested" """;

    /// <summary>The path of a script. The file name is also the name of the runtime handler.</summary>
    public static string FileOf(int n, ClusterPaths paths, string runtime) => Path.Combine(paths.Node(n), "bin", runtime);

    /// <summary>The options of gVisor's shim.</summary>
    public static string RunscOptionsOf(int n, ClusterPaths paths) => FileOf(n, paths, "runsc.toml");

    public static void Write(int n, ClusterPaths paths)
    {
        using var check = new StreamReader(typeof(GuardedRuntimes).Assembly.GetManifestResourceStream(MountCheck)!);
        Replace(FileOf(n, paths, MountCheck), check.ReadToEnd());
        foreach (var runtime in new[] { Crun, Runc }) Replace(FileOf(n, paths, runtime), Script(runtime, paths));
        Replace(FileOf(n, paths, Runsc), RunscScript(paths));
        Replace(RunscOptionsOf(n, paths), $"binary_name = \"{FileOf(n, paths, Runsc)}\"\n");
    }

    /// <summary>Rewrites the OCI configuration of a container, so that the runtime can safely make its mounts.</summary>
    /// <exception cref="ClusterException">That is not possible.</exception>
    public static void ArrangeMounts(string runtime, string bundle)
    {
        var (file, image) = (Path.Combine(bundle, "config.json"), Path.Combine(bundle, "rootfs"));
        var config = File.ReadAllText(file);
        File.WriteAllText(file, runtime == Crun ? OciMounts.MountDevLast(config) : OciMounts.Resolve(config, image, runtime == Runsc));
    }

    /// <summary>Replaces the file atomically, because a running node may be using it.</summary>
    private static void Replace(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        RegularFiles.Replace(file, text, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }
}
