using System.Formats.Tar;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>
/// An image with executables of the cluster, and the system libraries that these need. The .NET runtime or the native executable is not
/// in it. Pods mount that of the node, so that all processes of the machine share its pages, and the image stays small.
/// </summary>
/// <param name="Name">Contains a hash of the files, so that a changed program replaces the running pods.</param>
/// <param name="DotnetRoot">The folder of the node that the pods mount; see <see cref="PodPrograms"/>.</param>
public sealed record ProgramImage(string Name, string DotnetRoot, IReadOnlyList<LayerEntry> Files)
{
    private const string Library = "docker.io/library/";

    /// <summary>Where the pods find the .NET runtime, or the native executable.</summary>
    public const string MountedRoot = "/usr/share/dotnet";

    /// <param name="binaries">The folder with the executables of the cluster.</param>
    public static Task<ProgramImage> OfAddonsAsync(string binaries, CancellationToken cancellationToken) =>
        OfAddonsAsync(ProgramForm.Current, binaries, cancellationToken);

    internal static Task<ProgramImage> OfAddonsAsync(ProgramForm form, string binaries, CancellationToken cancellationToken) =>
        ReadAsync(form, "mk-addons", Addon.All.Select(a => Path.Combine(binaries, a.Program)), [], [], cancellationToken);

    /// <summary>The image of the static pods. It also has a shell and etcdctl, which operators use in the pod of the store.</summary>
    /// <param name="programs">The paths of the executables.</param>
    public static async Task<ProgramImage> OfControlPlaneAsync(IEnumerable<string> programs, CancellationToken cancellationToken)
    {
        var shell = await LocalImages.BusyboxAsync(cancellationToken).ConfigureAwait(false);
        List<string> tools = [];
        // The df of busybox names another mount of the same disk.
        foreach (var tool in (string[])["etcdctl", "df"])
        {
            var found = await Tool.RunAsync("sh", ["-c", "command -v " + tool], cancellationToken: cancellationToken).ConfigureAwait(false);
            tools.Add(found.Require().Trim());
        }

        return await ReadAsync(ProgramForm.Current, "mk-control-plane", programs, shell, tools, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<ProgramImage> ReadAsync(ProgramForm form, string name, IEnumerable<string> programs,
        IEnumerable<LayerEntry> shell, List<string> tools, CancellationToken cancellationToken)
    {
        // This reads or copies large files, while the caller has other steps to start.
        var own = await Task.Run(() => form.ForPods([.. programs]), cancellationToken).ConfigureAwait(false);
        var libraries = await SystemLibraries.FindAsync(own.Libraries, [.. own.Executables, .. tools], [], cancellationToken)
            .ConfigureAwait(false);
        List<LayerEntry> files =
        [
            .. shell.UnionBy(libraries.Select(l => Entry(l.InImage.TrimStart('/'), l.File)), entry => entry.Path),
            .. tools.Select(tool => Entry("app/" + Path.GetFileName(tool), tool)),
            .. own.Entries,
        ];
        return new ProgramImage($"{Library}{name}:{own.TagPrefix}{LayerDigest.Of(files)}", own.Mounted, files);
    }

    /// <summary>Writes the archive of the image into a folder unless it is there and intact, and removes those of older images.</summary>
    /// <returns>Its path.</returns>
    public string EnsureArchive(string folder)
    {
        var nameAndTag = Name[Library.Length..].Split(':');
        var file = Path.Combine(folder, $"{nameAndTag[0]}-{nameAndTag[1]}.tar");
        if (ImageArchive.IsIntact(file)) return file;
        foreach (var older in Directory.EnumerateFiles(folder, nameAndTag[0] + "-*")) File.Delete(older);
        ImageArchive.Write(file,
        [
            new ImageSpec([Name], [], Files)
            {
                Environment =
                [
                    "PATH=/app:/bin", $"DOTNET_ROOT={MountedRoot}", .. DotnetSettings.Agent.Select(s => $"{s.Key}={s.Value}"),
                ],
            },
        ]);
        return file;
    }

    /// <summary>The pods run as several users, without the capability to read the files of others.</summary>
    /// <exception cref="ClusterException">The runtime was unpacked with a restrictive umask.</exception>
    internal static void RequireReadable(string root, string runtime)
    {
        if (File.GetUnixFileMode(root).HasFlag(UnixFileMode.OtherExecute)
            && Directory.EnumerateFiles(runtime).All(f => File.GetUnixFileMode(f).HasFlag(UnixFileMode.OtherRead))) return;
        throw new ClusterException($"the pods of the add-ons cannot read the .NET runtime; allow it: chmod -R o+rX '{root}'");
    }

    /// <summary>What the owner of the file may execute, every user of a pod may: NuGet installs programs for their owner only.</summary>
    internal static LayerEntry Entry(string path, string file)
    {
        var mode = File.GetUnixFileMode(file) | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        if (mode.HasFlag(UnixFileMode.UserExecute)) mode |= UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        return new(path, TarEntryType.RegularFile, File.ReadAllBytes(file), Mode: mode);
    }
}
