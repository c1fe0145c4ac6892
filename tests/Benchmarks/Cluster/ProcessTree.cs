using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>Finds processes by their ancestors.</summary>
internal static class ProcessTree
{
    /// <summary>All living descendants of a process.</summary>
    public static IEnumerable<int> Below(int ancestor)
    {
        var children = Directory.GetDirectories("/proc")
            .Select(d => int.TryParse(Path.GetFileName(d), CultureInfo.InvariantCulture, out var pid) ? ProcessStat.Read(pid) : null)
            .OfType<ProcessStat>().Where(p => p.IsAlive).ToLookup(p => p.ParentPid, p => p.Pid);
        IEnumerable<int> Descendants(int pid) => children[pid].SelectMany(child => Descendants(child).Prepend(child));
        return Descendants(ancestor);
    }
}
