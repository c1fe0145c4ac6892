using System.Globalization;

namespace MiniKube.Node.Kubelet.Files;

/// <summary>Reads from /proc which files processes keep open.</summary>
public static class OpenFiles
{
    /// <summary>The maximum number of open files that are examined for one pod.</summary>
    public const int MaxCount = 1_000_000;

    /// <summary>Returns the /proc links of all files that the processes have open or mapped, and of their programs, which keep
    /// their space even if they have been unmapped.</summary>
    public static IEnumerable<string> Of(IEnumerable<string> processes) => processes.SelectMany(Tables)
        .SelectMany(t => Entries($"/proc/{t}/fd").Concat(Entries($"/proc/{t}/map_files")).Append($"/proc/{t}/exe"));

    /// <summary>A thread ID for each descriptor table of a process. Threads usually share one table, but each can have its own.</summary>
    private static List<int> Tables(string process)
    {
        var owners = new List<int>();
        foreach (var thread in Entries($"/proc/{process}/task").Select(t => int.Parse(Path.GetFileName(t), CultureInfo.InvariantCulture)))
        {
            if (owners.Count == 0 || (Posix.HaveSeparateFiles(owners[0], thread) && Posix.HaveSeparateFiles(owners[^1], thread)))
                owners.Add(thread);
        }
        return owners;
    }

    private static string[] Entries(string folder)
    {
        try
        {
            return Directory.GetFileSystemEntries(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
