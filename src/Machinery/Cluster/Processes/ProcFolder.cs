using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Reads <c>/proc</c>, whose processes may end at any time.</summary>
internal static class ProcFolder
{
    public static IEnumerable<int> AllPids() =>
        from folder in Directory.EnumerateDirectories("/proc")
        let name = Path.GetFileName(folder)
        where name.All(char.IsAsciiDigit)
        select int.Parse(name, CultureInfo.InvariantCulture);

    /// <summary>A file in <c>/proc/PID</c>; null if the process has ended, or this user may not read the file.</summary>
    public static string? ReadFile(int pid, string name)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/{name}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
