using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>One reading of <c>/proc/PID/stat</c> (proc(5)).</summary>
public sealed record ProcessStat(int Pid, char State, int ParentPid, long CpuTicks, long StartTicks, long ResidentBytes)
{
    /// <summary>Clock ticks per second (USER_HZ), which is 100 on every Linux that this runs on.</summary>
    public const int TicksPerSecond = 100;

    internal bool HasTerminal { get; init; }

    public bool IsAlive => State is not ('Z' or 'X');

    public bool IsPaused => State is 'T' or 't';

    /// <summary>Null if there is no such process.</summary>
    public static ProcessStat? Read(int pid)
    {
        try
        {
            var text = File.ReadAllText($"/proc/{pid}/stat");
            var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return new ProcessStat(pid, fields[0][0], Number(fields[1]), Long(fields[11]) + Long(fields[12]), Long(fields[19]),
                Long(fields[21]) * Environment.SystemPageSize)
            { HasTerminal = fields[4] != "0" };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The proportional set size (PSS). Null if the process has ended, or if this user may not inspect it.</summary>
    internal long? ReadProportionalBytes()
    {
        try
        {
            var line = File.ReadLines($"/proc/{Pid}/smaps_rollup").FirstOrDefault(l => l.StartsWith("Pss:", StringComparison.Ordinal));
            return line?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, var size, "kB"] ? Long(size) * 1024 : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static int Number(string s) => int.Parse(s, CultureInfo.InvariantCulture);

    private static long Long(string s) => long.Parse(s, CultureInfo.InvariantCulture);
}
