using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Observation.Checkups;

/// <summary>A process of a systemd service that a signal has stopped. systemd still lists the service as running.</summary>
public sealed record StoppedService(string Unit, int Pid)
{
    /// <summary>Leaves out the cluster's own services, whose processes have a status of their own.</summary>
    internal static List<StoppedService> FindAll() =>
    [
        .. from pid in ProcFolder.AllPids()
           where ProcessStat.Read(pid) is { State: 'T', HasTerminal: false }
           let unit = ServiceCgroup.UnitIn(ProcFolder.ReadFile(pid, "cgroup") ?? "")
           where unit is not null && !unit.StartsWith("mk-", StringComparison.Ordinal)
           select new StoppedService(unit, pid),
    ];
}

internal static partial class ServiceCgroup
{
    /// <param name="cgroups">The text of <c>/proc/PID/cgroup</c>.</param>
    public static string? UnitIn(string cgroups) => Pattern().Match(cgroups) is { Success: true } found ? found.Groups[1].Value : null;

    [GeneratedRegex(@"/system\.slice/([^/\n]+\.service)$", RegexOptions.Multiline)]
    private static partial Regex Pattern();
}
