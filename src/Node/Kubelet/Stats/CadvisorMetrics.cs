using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>Writes <c>/metrics/cadvisor</c>, with cAdvisor's names and labels. What was not measured has no series.</summary>
public sealed class CadvisorMetrics
{
    private static readonly string[] Labels = ["container", "id", "image", "name", "namespace", "pod"];

    private readonly MetricRegistry _registry = new(includeProcess: false);
    private readonly IReadOnlyList<CgroupSample> _samples;

    private CadvisorMetrics(IReadOnlyList<CgroupSample> samples) => _samples = samples;

    public static string Render(IReadOnlyList<CgroupSample> samples, double cores, long memoryBytes)
    {
        var metrics = new CadvisorMetrics(samples);
        metrics.AddMachine(cores, memoryBytes);
        metrics.AddProcesses();
        metrics.AddCpu();
        metrics.AddMemory();
        metrics.AddDisks();
        metrics.AddNetwork("receive", "received", link => link.Received);
        metrics.AddNetwork("transmit", "sent", link => link.Sent);
        metrics.AddPressure("cpu", counters => counters.CpuPressure);
        metrics.AddPressure("memory", counters => counters.MemoryPressure);
        metrics.AddPressure("io", counters => counters.IoPressure);
        // Unlike Kubernetes, this path also has the node's series of /metrics/resource, because released versions serve them here.
        return metrics._registry.Render() + ResourceMetrics.Render([.. samples.Where(s => s.Id == CgroupSample.NodeId)]);
    }

    private static string[] LabelsOf(CgroupSample s) => [s.Container, s.Id, s.Image, s.Name, s.Namespace, s.Pod];

    private void AddMachine(double cores, long memoryBytes)
    {
        _registry.Gauge("machine_cpu_cores", "Logical CPUs of the node.").Set(cores);
        _registry.Gauge("machine_memory_bytes", "Memory of the node.").Set(memoryBytes);
    }

    private void AddProcesses()
    {
        Gauge("container_start_time_seconds", "Start, in Unix time.", s => s.Started.ToUnixTimeSeconds());
        Gauge("container_last_seen", "Last measurement, in Unix time.", s => s.Measured.ToUnixTimeSeconds());
        Gauge("container_threads", "Threads of all processes.", s => s.Details?.Threads);
    }

    private void AddCpu()
    {
        Counters("container_cpu_usage_seconds_total", "CPU time used.", "cpu",
            s => s.Counters is { } c ? [("total", c.CpuNanoseconds / 1e9)] : []);
        Counter("container_cpu_user_seconds_total", "CPU time used in user mode.", s => s.Details?.UserSeconds);
        Counter("container_cpu_system_seconds_total", "CPU time used in the kernel.", s => s.Details?.SystemSeconds);
        Counter("container_cpu_cfs_periods_total", "Periods in which the CPU limit applied.", s => s.Details?.Throttling?.Periods);
        Counter("container_cpu_cfs_throttled_periods_total", "Periods in which the CPU limit was reached.",
            s => s.Details?.Throttling?.ThrottledPeriods);
        Counter("container_cpu_cfs_throttled_seconds_total", "Time spent throttled.", s => s.Details?.Throttling?.ThrottledSeconds);
        Gauge("container_spec_cpu_quota", "CPU time allowed per period, in microseconds.", s => s.Details?.Throttling?.QuotaMicroseconds);
        Gauge("container_spec_cpu_period", "Period of the CPU limit, in microseconds.", s => s.Details?.PeriodMicroseconds);
        Gauge("container_spec_cpu_shares", "CPU weight, where 1024 is one core.", s => s.Details?.Shares);
    }

    private void AddMemory()
    {
        Gauge("container_memory_usage_bytes", "Memory in use, including the page cache.", s => s.Counters?.Usage);
        Gauge("container_memory_working_set_bytes", "Memory in use, without inactive files.", s => s.Counters?.WorkingSet);
        Gauge("container_memory_rss", "Anonymous memory, in bytes.", s => s.Counters?.Rss);
        Gauge("container_memory_swap", "Swap in use, in bytes.", s => s.Counters?.Swap);
        Gauge("container_memory_cache", "Page cache, in bytes.", s => s.Details?.Cache);
        Gauge("container_memory_mapped_file", "Mapped files, in bytes.", s => s.Details?.MappedFiles);
        Gauge("container_memory_max_usage_bytes", "Peak of the memory in use.", s => s.Details?.PeakMemory);
        Gauge("container_spec_memory_limit_bytes", "Memory limit; 0 without one.", s => s.Counters is { } c ? c.Limit ?? 0 : null);
        Counter("container_memory_failcnt", "Times that the memory limit was reached.", s => s.Details?.MemoryLimitHits);
        Counter("container_oom_events_total", "Processes killed for lack of memory.", s => s.Details?.OomKills);
    }

    private void AddDisks()
    {
        Add("container_fs_reads_total", "Reads from a block device.", disk => disk.Reads);
        Add("container_fs_reads_bytes_total", "Bytes read from a block device.", disk => disk.ReadBytes);
        Add("container_fs_writes_total", "Writes to a block device.", disk => disk.Writes);
        Add("container_fs_writes_bytes_total", "Bytes written to a block device.", disk => disk.WrittenBytes);

        void Add(string name, string help, Func<DiskCounters, double> value) =>
            Counters(name, help, "device", s => s.Details?.Disks.Select(disk => (disk.Device, value(disk))) ?? []);
    }

    private void AddNetwork(string direction, string verb, Func<LinkCounters, Traffic> traffic)
    {
        Add("bytes", $"Bytes {verb}.", t => t.Bytes);
        Add("packets", $"Packets {verb}.", t => t.Packets);
        Add("errors", $"Errors while packets were {verb}.", t => t.Errors);
        Add("packets_dropped", $"Packets dropped instead of being {verb}.", t => t.Dropped);

        void Add(string what, string help, Func<Traffic, double> value) => Counters($"container_network_{direction}_{what}_total", help,
            "interface", s => s.Links.Select(link => (link.Name, value(traffic(link)))));
    }

    private void AddPressure(string resource, Func<Counters, PsiStats?> pressure)
    {
        Counter($"container_pressure_{resource}_waiting_seconds_total", $"Time in which some tasks waited for {resource}.",
            s => s.Counters is { } c ? pressure(c)?.Some.Total / 1e6 : null);
        Counter($"container_pressure_{resource}_stalled_seconds_total", $"Time in which all tasks waited for {resource}.",
            s => s.Counters is { } c ? pressure(c)?.Full.Total / 1e6 : null);
    }

    private void Gauge(string name, string help, Func<CgroupSample, double?> read) => Fill(_registry.Gauge(name, help, Labels), read);

    private void Counter(string name, string help, Func<CgroupSample, double?> read) => Fill(_registry.Counter(name, help, Labels), read);

    private void Fill(LabelledMetric<MetricValue> metric, Func<CgroupSample, double?> read)
    {
        foreach (var sample in _samples)
        {
            if (read(sample) is { } value) metric.With(LabelsOf(sample)).Set(value);
        }
    }

    /// <summary>Adds a counter with one more label.</summary>
    private void Counters(string name, string help, string label, Func<CgroupSample, IEnumerable<(string Label, double Value)>> read)
    {
        var metric = _registry.Counter(name, help, [.. Labels, label]);
        foreach (var sample in _samples)
        {
            foreach (var (part, value) in read(sample)) metric.With([.. LabelsOf(sample), part]).Set(value);
        }
    }
}
