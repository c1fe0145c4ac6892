using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Stats;

public sealed partial class KernelCounters
{
    private bool IsUnified => File.Exists($"{cgroups}/cgroup.controllers");

    public CgroupDetails DetailsOf(string path) => IsUnified ? UnifiedDetails(path) : LegacyDetails(path);

    /// <summary>Finds the cgroup of a container or a sandbox, whose name depends on the runtime and the cgroup driver.</summary>
    /// <returns>A path that does not exist if it has no cgroup.</returns>
    public string ContainerPath(string podPath, string id) =>
        ((string[])[$"cri-containerd-{id}.scope", $"crio-{id}.scope", $"crio-{id}"]).Select(name => $"{podPath}/{name}")
            .FirstOrDefault(path => Directory.Exists(IsUnified ? cgroups + path : $"{cgroups}/memory{path}"), $"{podPath}/{id}");

    /// <param name="id">A container of the pod; null for the whole pod.</param>
    /// <returns>Null if there is no such cgroup, and with version 1, whose counters leave out descendants.</returns>
    internal OomCounts? OomCountsOf(string podPath, string? id) =>
        Table($"{cgroups}{(id is null ? podPath : ContainerPath(podPath, id))}/memory.events") is { Count: > 0 } events
            ? new OomCounts(events.GetValueOrDefault("oom_kill"), events.GetValueOrDefault("oom_group_kill"))
            : null;

    /// <summary>The interfaces in the network namespace of a process, without loopback and the links to pods.</summary>
    public IReadOnlyList<LinkCounters> LinksOf(string process) =>
        [.. from line in Text($"{proc}/{process}/net/dev").Split('\n').Skip(2)
            let words = Words(line.Replace(':', ' '))
            where words.Length > 12 && words[0] != "lo" && !words[0].StartsWith("veth", StringComparison.Ordinal)
            let n = Array.ConvertAll(words, word => Number(word) ?? 0)
            select new LinkCounters(words[0], new(n[1], n[2], n[3], n[4]), new(n[9], n[10], n[11], n[12]))];

    /// <summary>Whether a process exists, and is in another network namespace than the kubelet.</summary>
    public bool HasOwnNetwork(string process) =>
        new FileInfo($"{proc}/{process}/ns/net").LinkTarget is { } own && own != new FileInfo($"{proc}/self/ns/net").LinkTarget;

    private static long? Find(Dictionary<string, long> table, string name) => table.TryGetValue(name, out var value) ? value : null;

    /// <summary>With systemd, crun runs a container in a cgroup below its scope. That one has the exact limits, and is the one that the
    /// kernel throttles.</summary>
    private string UnifiedFolder(string path) =>
        path.EndsWith(".scope", StringComparison.Ordinal) && File.Exists($"{cgroups}{path}/container/memory.stat")
            ? $"{cgroups}{path}/container"
            : cgroups + path;

    private CgroupDetails UnifiedDetails(string path)
    {
        var folder = UnifiedFolder(path);
        var (cpu, memory, events) = (Table($"{folder}/cpu.stat"), Table($"{folder}/memory.stat"), Table($"{folder}/memory.events"));
        var limit = Array.ConvertAll(Words(Text($"{folder}/cpu.max")), Number);
        return new CgroupDetails
        {
            UserSeconds = Find(cpu, "user_usec") / 1e6,
            SystemSeconds = Find(cpu, "system_usec") / 1e6,
            Shares = 2 + ((Number(Text($"{folder}/cpu.weight")) - 1) * 262_142 / 9_999), // from 1..10,000 to 2..262,144
            PeriodMicroseconds = limit.ElementAtOrDefault(1),
            Throttling = limit is [{ } quota, _]
                ? new(quota, Find(cpu, "nr_periods"), Find(cpu, "nr_throttled"), Find(cpu, "throttled_usec") / 1e6)
                : null,
            Cache = Find(memory, "file"),
            MappedFiles = Find(memory, "file_mapped"),
            PeakMemory = Number(Text($"{folder}/memory.peak")),
            MemoryLimitHits = Find(events, "max"),
            OomKills = Find(events, "oom_kill"),
            Threads = Number(Text($"{folder}/pids.current")),
            Disks = [.. UnifiedDisks(cgroups + path)],
        };
    }

    private CgroupDetails LegacyDetails(string path)
    {
        // In a container, systemd leaves an empty cpu,cpuacct if the machine has the two controllers apart.
        var (cpu, accounts) = Directory.Exists($"{cgroups}/cpu")
            ? ($"{cgroups}/cpu{path}", $"{cgroups}/cpuacct{path}")
            : ($"{cgroups}/cpu,cpuacct{path}", $"{cgroups}/cpu,cpuacct{path}");
        var memory = $"{cgroups}/memory{path}";
        var (ticks, periods, pages) = (Table($"{accounts}/cpuacct.stat"), Table($"{cpu}/cpu.stat"), Table($"{memory}/memory.stat"));
        return new CgroupDetails
        {
            UserSeconds = Find(ticks, "user") / (double)TicksPerSecond,
            SystemSeconds = Find(ticks, "system") / (double)TicksPerSecond,
            Shares = Number(Text($"{cpu}/cpu.shares")),
            PeriodMicroseconds = Number(Text($"{cpu}/cpu.cfs_period_us")),
            Throttling = Number(Text($"{cpu}/cpu.cfs_quota_us")) is > 0 and var quota
                ? new(quota, Find(periods, "nr_periods"), Find(periods, "nr_throttled"), Find(periods, "throttled_time") / 1e9)
                : null,
            Cache = Find(pages, "total_cache"),
            MappedFiles = Find(pages, "total_mapped_file"),
            PeakMemory = Number(Text($"{memory}/memory.max_usage_in_bytes")),
            MemoryLimitHits = Number(Text($"{memory}/memory.failcnt")),
            OomKills = Find(Table($"{memory}/memory.oom_control"), "oom_kill"),
            Threads = Number(Text($"{cgroups}/pids{path}/pids.current")),
            Disks = [.. LegacyDisks($"{cgroups}/blkio{path}")],
        };
    }

    /// <summary>Reads lines such as <c>8:0 rbytes=4096 wbytes=0 rios=1 wios=0</c>. Some kernels put the numbers of unused devices
    /// at the start of the next line.</summary>
    private IEnumerable<DiskCounters> UnifiedDisks(string folder)
    {
        foreach (var words in Text($"{folder}/io.stat").Split('\n').Select(line => Words(line.Replace('=', ' '))))
        {
            long Of(string name) => Number(words.SkipWhile(word => word != name).ElementAtOrDefault(1) ?? "") ?? 0;
            if (Array.IndexOf(words, "rbytes") is > 0 and var first)
                yield return new DiskCounters(DeviceName(words[first - 1]), Of("rios"), Of("rbytes"), Of("wios"), Of("wbytes"));
        }
    }

    /// <summary>Reads lines such as <c>8:0 Read 4096</c>.</summary>
    private IEnumerable<DiskCounters> LegacyDisks(string folder)
    {
        var (calls, bytes) = (Read("io_serviced"), Read("io_service_bytes"));
        return calls.Select(entry => entry.Key.Device).Distinct(StringComparer.Ordinal).Select(d => new DiskCounters(
            DeviceName(d), calls[(d, "Read")].Sum(), bytes[(d, "Read")].Sum(), calls[(d, "Write")].Sum(), bytes[(d, "Write")].Sum()));

        ILookup<(string Device, string Kind), long> Read(string name) => Text($"{folder}/blkio.throttle.{name}_recursive").Split('\n')
            .Select(Words).Where(words => words.Length == 3).ToLookup(words => (words[0], words[1]), words => Number(words[2]) ?? 0);
    }

    private string DeviceName(string numbers) =>
        new FileInfo($"{blockDevices}/{numbers}").LinkTarget is { } device ? "/dev/" + Path.GetFileName(device) : numbers;
}
