using System.Formats.Tar;
using System.Text;
using MiniKube.Machinery.Cluster.Images;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>How our programs get into a pod. Both forms use the same commands and the same mount, so one manifest serves a cluster
/// whose machines have different forms, versions or architectures.</summary>
/// <param name="Mounted">The folder of the node that pods see at <see cref="ProgramImage.MountedRoot"/>.</param>
/// <param name="Entries">Our own files in the image.</param>
/// <param name="Libraries">The folder with our own native libraries, if there are any. It ends with a slash.</param>
/// <param name="Executables">The other files whose system libraries the image needs.</param>
/// <param name="TagPrefix">Comes before the hash in the tag of the image.</param>
internal sealed record PodPrograms(
    string Mounted, IReadOnlyList<LayerEntry> Entries, string Libraries, IReadOnlyList<string> Executables, string TagPrefix)
{
    /// <summary>The image has the assemblies, and pods mount .NET.</summary>
    public static PodPrograms OfAssemblies(IEnumerable<string> programs, string dotnetRoot, string runtime)
    {
        ProgramImage.RequireReadable(dotnetRoot, runtime);
        var files = programs.Select(p => (Folder: Path.GetDirectoryName(p)!, Name: Path.GetFileName(p)))
            .SelectMany(p => ProgramFiles.Of(p.Name, p.Folder).Select(file => Path.Combine(p.Folder, file)))
            .Distinct().Order(StringComparer.Ordinal);
        return new(dotnetRoot, [.. files.Select(file => ProgramImage.Entry(InImage(file), file))], runtime, [], "");
    }

    /// <summary>The image has links, and pods mount the folder of the executable.</summary>
    public static PodPrograms OfExecutable(IEnumerable<string> programs, string executable, string build)
    {
        var folder = Path.GetDirectoryName(executable)!;
        if (!File.GetUnixFileMode(folder).HasFlag(UnixFileMode.OtherExecute)
            || !File.GetUnixFileMode(executable).HasFlag(UnixFileMode.OtherRead | UnixFileMode.OtherExecute))
            throw new ClusterException($"the pods of the add-ons cannot run {executable}; allow it: chmod -R o+rX '{folder}'");
        var target = Path.Combine(ProgramImage.MountedRoot, Path.GetFileName(executable));
        var links = programs.Order(StringComparer.Ordinal).Select(p => new LayerEntry(InImage(p), TarEntryType.SymbolicLink, Link: target));
        // Gives each build its own image ID. Otherwise pods could report the tag of an older one, which would never be removed.
        var id = new LayerEntry("mk.build", TarEntryType.RegularFile, Encoding.ASCII.GetBytes(build));
        return new(folder, [.. links, id], folder + "/", [executable], build + "-");
    }

    private static string InImage(string file) => "app/" + Path.GetFileName(file);
}
