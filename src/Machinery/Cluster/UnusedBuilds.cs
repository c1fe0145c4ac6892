namespace MiniKube.Machinery.Cluster;

/// <summary>Deletes each <see cref="BuildFolder"/> that no process runs from, no pod mounts and no unit would start.</summary>
/// <param name="processes">The folder <c>/proc</c>.</param>
/// <param name="units">The folder with the units of systemd.</param>
internal sealed class UnusedBuilds(string processes, string units, TimeProvider time)
{
    /// <summary>Only folders with this file are ours.</summary>
    private const string Marker = "last-used";

    /// <summary>A command that has asked for its build may not have started anything from it yet.</summary>
    private static readonly TimeSpan MinAge = TimeSpan.FromHours(1);

    private static readonly string[] ProcessFiles = ["cmdline", "maps", "mountinfo"];

    public void MarkUsed(string build)
    {
        using var marker = File.OpenHandle(Path.Combine(build, Marker), FileMode.OpenOrCreate, FileAccess.Write);
        File.SetLastWriteTimeUtc(marker, time.GetUtcNow().UtcDateTime);
    }

    public void Delete(string home)
    {
        foreach (var build in new DirectoryInfo(home).GetDirectories().Where(build => IsOld(build) && !IsUsed(build.Name)))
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
    private bool IsUsed(string id) => (Directory.Exists(units) ? Directory.GetFiles(units, "mk-*.service") : [])
        .Concat(ProcessFiles.SelectMany(name =>
            Directory.EnumerateDirectories(processes).Where(f => char.IsAsciiDigit(f[^1])).Select(f => Path.Combine(f, name))))
        .Any(file => Mentions(file, $"/{id}/lib"));

    private static bool Mentions(string file, string text)
    {
        try
        {
            return File.ReadAllText(file).Contains(text, StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // The process has ended, or belongs to another user.
        }
    }
}
