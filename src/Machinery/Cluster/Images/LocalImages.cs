using System.Formats.Tar;
using System.Runtime.InteropServices;
using System.Text;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Images;

/// <summary>
/// Builds images that need no registry from the machine's own busybox: pause, busybox, and two versions of the example's web server.
/// </summary>
public static class LocalImages
{
    private const UnixFileMode Executable = (UnixFileMode)0x1ED;
    private const UnixFileMode Readable = (UnixFileMode)0x1A4;
    private const UnixFileMode Anyone = (UnixFileMode)0x3FF;

    private const string Marker = "docker.io/library/mk-local-images:";

    private static readonly string Page = ShellScripts.Read("web-page.sh");

    private static readonly LayerEntry WgetWithTimeout =
        new("bin/wget", TarEntryType.RegularFile, Encoding.UTF8.GetBytes(ShellScripts.Read("wget.sh")), Mode: Executable);

    private static readonly string[] Folders = ["bin/", "etc/", "root/", "home/", "usr/", "usr/bin/", "var/", "www/", "www/cgi-bin/"];

    /// <summary>The archive in a folder.</summary>
    public static string Archive(string folder) => Path.Combine(folder, "local-images.tar");

    /// <summary>Builds the archive unless it has the same content already, and returns its path. Besides the images, it has an empty one
    /// whose tag is a hash of their files. A node that lacks that one imports the archive again.</summary>
    public static async Task<string> EnsureAsync(string folder, CancellationToken cancellationToken) =>
        Ensure(folder, await BusyboxAsync(cancellationToken).ConfigureAwait(false));

    internal static string Ensure(string folder, IReadOnlyList<LayerEntry> system)
    {
        var file = Archive(folder);
        ImageSpec[] images =
        [
            new ImageSpec([PauseImage.Name], ["/pause"],
                [new LayerEntry("pause", TarEntryType.RegularFile, PauseImage.Executable(RuntimeInformation.ProcessArchitecture))]),
            new ImageSpec(["docker.io/library/busybox:1.35", "docker.io/library/busybox:latest"], ["sh"], system),
            Web("1", system),
            Web("2", system),
        ];
        var digest = LayerDigest.Of(images.SelectMany(image => image.Layer));
        if (ImageArchive.IsIntact(file) && MarkerOf(file) == Marker + digest) return file;
        ImageArchive.Write(file, [.. images, new ImageSpec([Marker + digest], [], [new LayerEntry(digest, TarEntryType.RegularFile, [])])]);
        return file;
    }

    /// <summary>The name of the image that stands for the content of an archive; null if it has none.</summary>
    internal static string? MarkerOf(string archive) =>
        ImageArchive.NamesIn(archive).FirstOrDefault(name => name.StartsWith(Marker, StringComparison.Ordinal));

    /// <summary>The files of a small system with a shell, and with the libraries that the machine's busybox is linked to.</summary>
    internal static async Task<IReadOnlyList<LayerEntry>> BusyboxAsync(CancellationToken cancellationToken)
    {
        var file = Programs.Find("busybox") ?? throw new ClusterException("busybox not found; install it: apt-get install busybox");
        var applets = await Tool.RunAsync(file, ["--list"], cancellationToken: cancellationToken).ConfigureAwait(false);
        var wget = await Tool.RunAsync(file, ["wget", "--help"], cancellationToken: cancellationToken).ConfigureAwait(false);
        var hasTimeout = (wget.Output + wget.Error).Contains("-T SEC", StringComparison.Ordinal);
        var libraries = await SystemLibraries.NeededByAsync([file], cancellationToken).ConfigureAwait(false);
        return
        [
            .. Busybox(await File.ReadAllBytesAsync(file, cancellationToken).ConfigureAwait(false),
                applets.Require().Split('\n', StringSplitOptions.RemoveEmptyEntries))
                .Select(entry => entry.Path == "bin/wget" && !hasTimeout ? WgetWithTimeout : entry),
            .. libraries.Select(l => new LayerEntry(l.TrimStart('/'), TarEntryType.RegularFile, File.ReadAllBytes(l), Mode: Executable)),
        ];
    }

    private static ImageSpec Web(string version, IReadOnlyList<LayerEntry> system) =>
        new([$"docker.io/library/mk-web:{version}"], ["httpd", "-f", "-p", "8080", "-h", "/www"],
            [.. system, new LayerEntry("www/cgi-bin/index.cgi", TarEntryType.RegularFile, Encoding.UTF8.GetBytes(Page), Mode: Executable)])
        {
            Environment = ["PATH=/bin:/sbin:/usr/bin:/usr/sbin", $"VERSION={version}"],
        };

    private static List<LayerEntry> Busybox(byte[] busybox, IReadOnlyList<string> applets)
    {
        List<LayerEntry> layer = [.. Folders.Select(f => new LayerEntry(f, TarEntryType.Directory))];
        layer.Add(new LayerEntry("tmp/", TarEntryType.Directory, Mode: Anyone));
        layer.Add(new LayerEntry("etc/passwd", TarEntryType.RegularFile,
            "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n"u8.ToArray(), Mode: Readable));
        layer.Add(new LayerEntry("etc/group", TarEntryType.RegularFile, "root:x:0:\nnogroup:x:65534:\n"u8.ToArray(), Mode: Readable));
        layer.Add(new LayerEntry("bin/busybox", TarEntryType.RegularFile, busybox, Mode: Executable));
        layer.AddRange(
            applets.Where(a => a != "busybox").Select(a => new LayerEntry("bin/" + a, TarEntryType.SymbolicLink, Link: "busybox")));
        return layer;
    }
}
