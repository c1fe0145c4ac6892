using System.Globalization;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>Reads statistics from the cgroup file system, version 1 or 2, and from /proc. Missing counters are zero.</summary>
public sealed partial class KernelCounters(string cgroups = "/sys/fs/cgroup", string proc = "/proc", string blockDevices = "/sys/dev/block")
{
    private const long TicksPerSecond = 100;

    /// <summary>Version 1 shows a missing limit as a number near the largest.</summary>
    private const long Unlimited = 1L << 62;

    public DateTimeOffset BootTime => DateTimeOffset.FromUnixTimeSeconds(Table($"{proc}/stat").GetValueOrDefault("btime"));

    /// <returns>Null if the cgroup does not exist.</returns>
    public Counters? OfCgroup(string path) => IsUnified ? Unified(UnifiedFolder(path)) : Legacy(path);

    /// <returns>Null if the process does not exist.</returns>
    public (Counters Counters, DateTimeOffset Started)? OfProcess(int id)
    {
        // The name of the program can contain spaces and parentheses. The first field after it is number 3 in proc(5).
        var fields = Text($"{proc}/{id}/stat").Split(") ")[^1].Split(' ');
        if (fields.Length < 22) return null;
        long Field(int number) => Number(fields[number - 3]) ?? 0;
        var status = Table($"{proc}/{id}/status");
        long Bytes(string name) => status.GetValueOrDefault(name + ":") * 1024;
        var counters = new Counters((Field(14) + Field(15)) * (1_000_000_000 / TicksPerSecond), Bytes("VmRSS"), Bytes("VmRSS"),
            Bytes("RssAnon"), Field(10) + Field(12), Field(12));
        return (counters with { Swap = Bytes("VmSwap") }, BootTime.AddSeconds(Field(22) / TicksPerSecond));
    }

    /// <summary>The interfaces in the network namespace of a process, without loopback and the links to pods.</summary>
    /// <returns>Null if there is none, or the process does not exist.</returns>
    public NetworkStats? NetworkOf(string process, Time now)
    {
        List<InterfaceStats> all =
            [.. LinksOf(process).Select(l => new InterfaceStats(l.Name, l.Received.Bytes, l.Received.Errors, l.Sent.Bytes, l.Sent.Errors))];
        return (all.Find(link => link.Name == "eth0") ?? all.MaxBy(link => link.RxBytes)) is { } main
            ? new NetworkStats(now, main.Name, main.RxBytes, main.RxErrors, main.TxBytes, main.TxErrors, all)
            : null;
    }

    private static Counters? Unified(string folder)
    {
        if (Table($"{folder}/memory.stat") is not { Count: > 0 } memory) return null;
        long Of(string name) => memory.GetValueOrDefault(name);
        var usage = Number(Text($"{folder}/memory.current")) ?? (Of("anon") + Of("file")); // the root has no such file
        return new Counters(Table($"{folder}/cpu.stat").GetValueOrDefault("usage_usec") * 1000, usage,
            Math.Max(0, usage - Of("inactive_file")), Of("anon"), Of("pgfault"), Of("pgmajfault"))
        {
            Limit = Number(Text($"{folder}/memory.max")),
            Swap = Number(Text($"{folder}/memory.swap.current")) ?? 0,
            SwapLimit = Number(Text($"{folder}/memory.swap.max")),
            CpuPressure = Pressure($"{folder}/cpu.pressure"),
            MemoryPressure = Pressure($"{folder}/memory.pressure"),
            IoPressure = Pressure($"{folder}/io.pressure"),
        };
    }

    private Counters? Legacy(string path)
    {
        var folder = $"{cgroups}/memory{path}";
        if (Table($"{folder}/memory.stat") is not { Count: > 0 } memory) return null;
        long Of(string name) => memory.GetValueOrDefault("total_" + name);
        var usage = Number(Text($"{folder}/memory.usage_in_bytes")) ?? 0;
        var cpu = Number(Text($"{cgroups}/cpuacct{path}/cpuacct.usage")) ?? Number(Text($"{cgroups}/cpu,cpuacct{path}/cpuacct.usage"));
        return new Counters(cpu ?? 0, usage, Math.Max(0, usage - Of("inactive_file")), Of("rss"), Of("pgfault"), Of("pgmajfault"))
        {
            Limit = Number(Text($"{folder}/memory.limit_in_bytes")) is < Unlimited and var limit ? limit : null,
            Swap = Of("swap"),
        };
    }

    /// <summary>Reads lines such as <c>some avg10=0.12 avg60=0.03 avg300=0.00 total=1234</c>.</summary>
    private static PsiStats? Pressure(string file)
    {
        var lines = Text(file).Split('\n').Select(line => line.Split(' ', '=')).ToList();
        return Line("some") is { } some ? new PsiStats(Line("full") ?? new(0, 0, 0, 0), some) : null;

        PsiData? Line(string name) => lines.Find(words => words[0] == name) is [_, _, var a, _, var b, _, var c, _, var total]
            ? new PsiData(Number(total) ?? 0, Percent(a), Percent(b), Percent(c))
            : null;
        static double Percent(string text) => double.Parse(text, CultureInfo.InvariantCulture);
    }

    private static Dictionary<string, long> Table(string file) => Text(file).Split('\n').Select(Words).Where(words => words.Length > 1)
        .DistinctBy(words => words[0]).ToDictionary(words => words[0], words => Number(words[1]) ?? 0, StringComparer.Ordinal);

    private static string[] Words(string line) => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    private static long? Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Cgroups and processes can disappear at any moment.</summary>
    private static string Text(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllText(file) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
