using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Limits;
using static MiniKube.Machinery.Cluster.Protections.RuntimeNames;

namespace MiniKube.Machinery.Cluster.Protections;

/// <summary>
/// The scripts that containerd runs in place of crun, runc and runsc. These follow links in a container with the privileges of the node,
/// and a pod can put links anywhere, also in /dev: with its image, or with a volume whose mount path leads there.
/// </summary>
internal static partial class RuntimeGuards
{
    public static readonly Limit MountTable = new("mount-table-per-container", 8_000_000, "bytes")
    {
        Amount = "8 MB, and 32 KiB per line",
        Rule = "The mount table of a new container with crun or runc on the nodes of `mk up`. With a larger one, the container does "
            + "not start.",
        InKubernetes = "No limit.",
    };

    private const string MountCheck = "check-mounts.awk";

    /// <summary>crun up to 1.14.2 refuses the versions 1.2 and 1.3 of the OCI specification, which containerd 2 writes. These only add
    /// optional fields, and newer versions of crun ignore the number.</summary>
    private const string OlderVersion =
        """sed -i 's/^{"ociVersion":"1\.[2-9][^"]*"/{"ociVersion":"1.0.2"/' "$bundle/config.json" """;

    public static void Write(int n, ClusterPaths paths)
    {
        Replace(FileOf(n, paths, MountCheck), Resource(MountCheck));
        foreach (var runtime in (string[])[Crun, Runc, Runsc]) Replace(FileOf(n, paths, runtime), Script(runtime, paths));
        Replace(RunscOptionsOf(n, paths), $"binary_name = \"{FileOf(n, paths, Runsc)}\"\n");
    }

    /// <summary>Rewrites the OCI configuration of a container, so that the runtime can safely make its mounts.</summary>
    /// <exception cref="ClusterException">That is not possible.</exception>
    public static void ArrangeMounts(string runtime, string bundle)
    {
        var (file, image) = (Path.Combine(bundle, "config.json"), Path.Combine(bundle, "rootfs"));
        var config = File.ReadAllText(file);
        File.WriteAllText(file, runtime == Crun
            ? SafeMounts.MountDevLast(config)
            : SafeMounts.Resolve(config, image, runtime == Runsc));
    }

    private static string Script(string runtime, ClusterPaths paths)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["@RUNTIME@"] = runtime,
            ["@COPIES@"] = RuntimeCopies.Folder(paths),
            ["@MK@"] = ProgramForm.Current.Provide(paths.Binary("mk")),
            ["@COMMAND@"] = Command,
            ["@OLDER_VERSION@"] = runtime == Crun ? OlderVersion : "",
            ["@ARRANGEMENT@"] = Arrangement(runtime),
        };
        var template = Note().Replace(Resource(runtime == Runsc ? "guard-runsc.sh" : "guard-crun-runc.sh"), "");
        return Placeholder().Replace(template, found => values[found.Value]);
    }

    private static string Arrangement(string runtime) => runtime == Runc
        ? """arrange "with runc, volumes must not be mounted inside other volumes, at / or /dev, or in /proc, /sys or /dev/pts" """
        : """[ -z "$terminal" ] || arrange "could not arrange the mounts in /dev; with a terminal, they must not be nested" """;

    private static string Resource(string name)
    {
        using var reader = new StreamReader(typeof(RuntimeGuards).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    /// <summary>Replaces the file atomically, because a running node may be using it.</summary>
    public static void Replace(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        RegularFiles.Replace(file, text, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    [GeneratedRegex("@[A-Z_]+@")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^(##|# shellcheck).*\n", RegexOptions.Multiline)]
    private static partial Regex Note();
}
