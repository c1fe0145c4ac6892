using System.Globalization;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>The proportional set size of the processes of one program: a page that several processes use counts once in their sum.
/// </summary>
/// <param name="OwnMegabytes">The anonymous part: heaps and stacks.</param>
internal sealed record ProgramMemory(string Name, int Processes, double Megabytes, double OwnMegabytes)
{
    /// <summary>The name comes from the command line, because all programs of the native form are the same file.</summary>
    public bool IsOurs => Name.Split('-')[0] == "mk";

    /// <summary>The programs of all descendants of a process, the largest first.</summary>
    public static IReadOnlyList<ProgramMemory> Below(int ancestor) =>
    [
        .. ProcessTree.Below(ancestor).Select(Read).OfType<ProgramMemory>().GroupBy(p => p.Name, StringComparer.Ordinal)
            .Select(g => new ProgramMemory(g.Key, g.Count(), g.Sum(p => p.Megabytes), g.Sum(p => p.OwnMegabytes)))
            .OrderByDescending(p => p.Megabytes),
    ];

    /// <summary>Null if the process has ended.</summary>
    private static ProgramMemory? Read(int pid)
    {
        try
        {
            var lines = File.ReadAllLines($"/proc/{pid}/smaps_rollup");
            double Megabytes(string name) => lines.Where(l => l.StartsWith(name, StringComparison.Ordinal))
                .Sum(l => double.Parse(l.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture)) / 1024;
            var name = Path.GetFileName(File.ReadAllText($"/proc/{pid}/cmdline").Split('\0')[0]);
            return new ProgramMemory(name, 1, Megabytes("Pss:"), Megabytes("Pss_Anon:"));
        }
        catch (IOException)
        {
            return null;
        }
    }
}
