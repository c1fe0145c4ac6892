using System.Globalization;

namespace MiniKube.Benchmarks.Scale.Processes;

/// <summary>The limit of open files, which the components inherit.</summary>
internal static class OpenFiles
{
    private const string Name = "Max open files";

    /// <summary>.NET and Go raise the soft limit to the hard one when they start.</summary>
    public static long Limit() => long.Parse(File.ReadLines("/proc/self/limits")
        .First(line => line.StartsWith(Name, StringComparison.Ordinal))[Name.Length..].Trim().Split(' ')[0], CultureInfo.InvariantCulture);

    /// <summary>Our API server gives three quarters of its files to clients, and the other components have some connections too.</summary>
    public static long NeededFor(int nodes) => (nodes + 400L) * 4 / 3;
}
