using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>Finds the processes of this machine's pods by their cgroups, so it works while the kubelet and the runtime do not.</summary>
internal static partial class PodProcesses
{
    /// <summary>By the UID of the pod. The first process of each pod is its oldest, which holds the pod's namespaces.</summary>
    public static ILookup<string, ProcessStat> Read() => (
        from pid in AllPids()
        let uid = UidIn(ReadFile(pid, "cgroup") ?? "")
        where uid is not null
        let process = ProcessStat.Read(pid)
        where process is { IsAlive: true }
        orderby process.StartTicks
        select (uid, process)).ToLookup(each => each.uid, each => each.process);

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

    /// <summary>In the name of a systemd slice, the UID has underscores.</summary>
    internal static string? UidIn(string cgroups) =>
        PodCgroup().Match(cgroups) is { Success: true } found ? found.Groups[1].Value.Replace('_', '-') : null;

    [GeneratedRegex("pod([0-9a-f_-]{36})")]
    private static partial Regex PodCgroup();
}
