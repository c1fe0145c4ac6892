using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster;

/// <summary>Deletes each <see cref="BuildFolder"/> that no process runs from, no pod mounts and no unit or script starts.</summary>
/// <param name="processes">The folder <c>/proc</c>.</param>
/// <param name="units">The folder with the units of systemd.</param>
internal sealed class UnusedBuilds(string processes, string units, TimeProvider time)
{
    /// <summary>Only folders with this file are ours.</summary>
    private const string Marker = "last-used";

    /// <summary>Lists the scripts that were written to start a build. Each keeps the build for as long as it names it.</summary>
    private const string Scripts = "scripts";

    /// <summary>A command that has asked for its build may not have started anything from it yet.</summary>
    private static readonly TimeSpan MinAge = TimeSpan.FromHours(1);

    private static readonly string[] ProcessFiles = ["cmdline", "maps", "mountinfo"];

    public void MarkUsed(string build)
    {
        using var marker = File.OpenHandle(Path.Combine(build, Marker), FileMode.OpenOrCreate, FileAccess.Write);
        File.SetLastWriteTimeUtc(marker, time.GetUtcNow().UtcDateTime);
    }

    public static void AddScript(string build, string script) =>
        PemFiles.WritePublic(Path.Combine(build, Scripts), string.Join('\n', ScriptsOf(build).Union([script])));

    public void Delete(string home)
    {
        foreach (var build in new DirectoryInfo(home).GetDirectories().Where(build => IsOld(build) && !IsUsed(build)))
        {
            try
            {
                // The marker goes last, so that an interrupted deletion is repeated.
                foreach (var folder in build.GetDirectories()) folder.Delete(recursive: true);
                build.Delete(recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // An old build must not keep the new one from starting.
            }
        }
    }

    private bool IsOld(DirectoryInfo build) => build is { LinkTarget: null, Name.Length: 12 } && build.Name.All(char.IsAsciiHexDigitLower)
        && new FileInfo(Path.Combine(build.FullName, Marker)) is { Exists: true } marker
        && time.GetUtcNow().UtcDateTime - marker.LastWriteTimeUtc > MinAge;

    /// <summary>Looks for the end of the path, because the mount table has it relative to its file system.</summary>
    private bool IsUsed(DirectoryInfo build) => (Directory.Exists(units) ? Directory.GetFiles(units, "mk-*.service") : [])
        .Concat(ScriptsOf(build.FullName))
        .Concat(ProcessFiles.SelectMany(name =>
            Directory.EnumerateDirectories(processes).Where(f => char.IsAsciiDigit(f[^1])).Select(f => Path.Combine(f, name))))
        .Any(file => Read(file).Contains($"/{build.Name}/lib", StringComparison.Ordinal));

    private static IEnumerable<string> ScriptsOf(string build) => Read(Path.Combine(build, Scripts)).Split('\n').Where(File.Exists);

    private static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ""; // The file or its process is gone, or belongs to another user.
        }
    }
}
