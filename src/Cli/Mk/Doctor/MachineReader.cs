using System.Globalization;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Reads the facts about this machine from /proc and /sys.</summary>
internal static class MachineReader
{
    private static readonly string[] Sysctls = ["fs.inotify.max_user_instances", "fs.inotify.max_user_watches", "kernel.pid_max"];

    /// <param name="includesOpenFiles">Whether the processes inherit their limit of open files from this one.</param>
    public static MachineFacts Read(bool includesOpenFiles)
    {
        var limits = Sysctls.Where(s => File.Exists(FileOf(s))).ToDictionary(s => s, s => Number(File.ReadAllText(FileOf(s))));
        if (includesOpenFiles) limits["nofile"] = OpenFiles(File.ReadLines("/proc/self/limits"));
        return new MachineFacts
        {
            MissingKernelFeatures = [.. MissingFeatures()],
            Limits = limits,
        };
    }

    /// <summary>The limits of the control plane's processes, by name.</summary>
    public static Dictionary<string, CpuLimit> CpuLimits(IEnumerable<ProcessStatus> processes) => processes
        .Where(p => p is { Pid: not null, IsRemote: false, Process: { Node: 0, Kind: not ProcessKind.Console } })
        .Select(p => (p.Process.Name, Limit: CpuLimit.Of(p.Pid!.Value, TryRead)))
        .Where(p => p.Limit is not null)
        .ToDictionary(p => p.Name, p => p.Limit!);

    private static string? TryRead(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static IEnumerable<string> MissingFeatures()
    {
        if (!File.ReadLines("/proc/filesystems").Any(l => l.EndsWith("\toverlay", StringComparison.Ordinal))) yield return "overlay";
        if (!File.Exists("/proc/sys/net/netfilter/nf_conntrack_max")) yield return "nf_conntrack";
    }

    /// <summary>The hard limit, which .NET programs raise theirs to.</summary>
    private static long OpenFiles(IEnumerable<string> limits)
    {
        var fields = limits.First(l => l.StartsWith("Max open files", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return fields[4] == "unlimited" ? long.MaxValue : Number(fields[4]);
    }

    private static string FileOf(string sysctl) => "/proc/sys/" + sysctl.Replace('.', '/');

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
