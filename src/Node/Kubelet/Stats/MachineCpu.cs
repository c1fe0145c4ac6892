using System.Globalization;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>The time that all CPUs of the machine have worked since it started.</summary>
public static class MachineCpu
{
    private const double TicksPerSecond = 100;
    private const int Idle = 3;
    private const int IoWait = 4;
    private const int Counters = 8; // the times of guests after these are part of user and nice

    /// <param name="stat">The text of <c>/proc/stat</c>.</param>
    public static double Seconds(string stat) => stat.Split('\n')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Skip(1).Take(Counters)
        .Where((_, i) => i is not (Idle or IoWait))
        .Sum(t => double.Parse(t, CultureInfo.InvariantCulture)) / TicksPerSecond;
}
