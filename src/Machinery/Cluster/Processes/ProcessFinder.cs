using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Finds the process of a record. A process in another container has another pid here than in its record, so all processes are
/// searched, once for each record.</summary>
internal sealed class ProcessFinder
{
    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";

    private volatile Search? _last;

    public static string? OwnNamespace { get; } = NamespaceOf("/proc/self");

    /// <summary>Null on a system other than Linux.</summary>
    public static string? BootId { get; } = File.Exists(BootIdFile) ? File.ReadAllText(BootIdFile).Trim() : null;

    /// <summary>Null if it has ended.</summary>
    public ProcessStat? Find(ProcessRecord? record) =>
        record is not null && (record.BootId ?? BootId) == BootId
            && PidOf(record) is { } pid && ProcessStat.Read(pid) is { IsAlive: true } stat && stat.StartTicks == record.StartTicks
            ? stat
            : null;

    /// <summary>A process of a program in a cgroup or below it; null if there is none.</summary>
    public static ProcessRecord? InCgroup(string cgroup, string? program)
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc").Where(f => char.IsAsciiDigit(f[^1])))
        {
            try
            {
                if (Path.GetFileName(File.ReadAllText(folder + "/cmdline").Split('\0')[0]) == program
                    && File.ReadAllText(folder + "/cgroup").Contains($":{cgroup}/", StringComparison.Ordinal)
                    && ProcessStat.Read(int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture)) is { IsAlive: true } stat)
                {
                    using var process = Process.GetProcessById(stat.Pid);
                    return new ProcessRecord { Pid = stat.Pid, StartTicks = stat.StartTicks, StartedAt = process.StartTime };
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or Win32Exception)
            {
                // It has ended.
            }
        }

        return null;
    }

    private int? PidOf(ProcessRecord record)
    {
        if (record.PidNamespace is null || record.PidNamespace == OwnNamespace) return record.Pid;
        if (_last is { } last && last.Record == record) return last.Pid;
        var pid = Directory.EnumerateDirectories("/proc")
            .Where(f => char.IsAsciiDigit(f[^1]) && NamespaceOf(f) == record.PidNamespace && InnermostPid(f) == record.Pid)
            .Select(f => (int?)int.Parse(Path.GetFileName(f), CultureInfo.InvariantCulture))
            .FirstOrDefault();
        _last = new Search(record, pid);
        return pid;
    }

    /// <summary>Null if the process has ended, or may not be inspected.</summary>
    /// <param name="folder">That of the process in /proc.</param>
    public static string? NamespaceOf(string folder)
    {
        try
        {
            return new FileInfo(folder + "/ns/pid").LinkTarget;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static int? InnermostPid(string folder)
    {
        try
        {
            var pids = File.ReadLines(folder + "/status").First(l => l.StartsWith("NSpid:", StringComparison.Ordinal));
            return int.Parse(pids.Split('\t')[^1], CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private sealed record Search(ProcessRecord Record, int? Pid);
}
