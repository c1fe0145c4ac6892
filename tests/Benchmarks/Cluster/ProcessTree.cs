using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>Finds processes by their ancestors, and adds up their CPU time.</summary>
internal static class ProcessTree
{
    /// <summary>The fields utime, stime, cutime and cstime of <c>/proc/PID/stat</c>, counted from the state; and the last two.</summary>
    private static readonly Range AllTimes = 11..15, ChildTimes = 13..15;

    /// <summary>All living descendants of a process.</summary>
    public static IEnumerable<int> Below(int ancestor)
    {
        var children = Directory.GetDirectories("/proc")
            .Select(d => int.TryParse(Path.GetFileName(d), CultureInfo.InvariantCulture, out var pid) ? ProcessStat.Read(pid) : null)
            .OfType<ProcessStat>().Where(p => p.IsAlive).ToLookup(p => p.ParentPid, p => p.Pid);
        IEnumerable<int> Descendants(int pid) => children[pid].SelectMany(child => Descendants(child).Prepend(child));
        return Descendants(ancestor);
    }

    /// <summary>The CPU time of all commands that this process has run to their end, and of some processes that they have left running.
    /// Children count when they have ended. The difference between two readings is the cost of the commands between them.</summary>
    public static double CpuSeconds(params IEnumerable<int> running) =>
        (double)(Ticks(Environment.ProcessId, ChildTimes) + running.Sum(pid => Ticks(pid, AllTimes))) / ProcessStat.TicksPerSecond;

    private static long Ticks(int pid, Range fields)
    {
        try
        {
            var text = File.ReadAllText($"/proc/{pid}/stat");
            return text[(text.LastIndexOf(')') + 2)..].Split(' ')[fields].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture));
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
