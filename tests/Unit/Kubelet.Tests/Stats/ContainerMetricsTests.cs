using System.Diagnostics.CodeAnalysis;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Stats;

namespace MiniKube.Kubelet.Tests.Stats;

/// <summary>The metrics of a pod with the sandbox s-1 and the container c-2, from a folder with the kernel's files.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
public sealed class ContainerMetricsTests : IAsyncLifetime
{
    private const string PodCgroup = "node/kubepods/ns-shop/podu-1", Main = "container=main";

    private static readonly (string Name, double Value)[] Expected =
    [
        ("cpu_usage_seconds_total", 3), ("cpu_user_seconds_total", 2), ("cpu_system_seconds_total", 1), ("cpu_cfs_periods_total", 70),
        ("cpu_cfs_throttled_periods_total", 7), ("cpu_cfs_throttled_seconds_total", 0.5), ("spec_cpu_quota", 50_000),
        ("spec_cpu_period", 100_000), ("spec_cpu_shares", 2), ("memory_usage_bytes", 1000), ("memory_working_set_bytes", 700),
        ("memory_rss", 600), ("memory_cache", 350), ("memory_swap", 5), ("oom_events_total", 4), ("fs_reads_total", 11),
        ("fs_reads_bytes_total", 4096), ("fs_writes_total", 12), ("fs_writes_bytes_total", 8192),
    ];

    private readonly string _top = Directory.CreateTempSubdirectory("mk-metrics-").FullName;
    private readonly WorkerWorld _world = new();

    public async ValueTask InitializeAsync()
    {
        Link("block/8:0", "../../devices/block/sda");
        var labels = new Dictionary<string, string> { [RuntimeLabels.PodUid] = "u-1" };
        var runtime = _world.Runtime;
        var sandbox = await runtime.RunPodSandboxAsync(new() { Metadata = new(), Labels = { labels } }, "", default);
        var container = new Cri.ContainerConfig { Metadata = new() { Name = "main" }, Labels = { labels } };
        await runtime.StartContainerAsync(await runtime.CreateContainerAsync(sandbox, container, new(), default), default);
    }

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        Directory.Delete(_top, recursive: true);
    }

    [Theory]
    [InlineData(1, "c-2")]
    [InlineData(1, "crio-c-2")]
    [InlineData(2, "cri-containerd-c-2.scope")]
    [InlineData(2, "crio-c-2.scope")]
    public async Task A_container_has_the_same_figures_with_each_runtime_and_cgroup_version(int version, string name)
    {
        if (version == 1) WriteLegacy($"{PodCgroup}/{name}");
        else WriteUnified($"{PodCgroup}/{name}");
        var text = await Stats().CadvisorMetricsAsync(default);
        string[] labels = [Main, "namespace=shop", "pod=web", "name=c-2", $"id=/{PodCgroup}/{name}"];
        Assert.All(Expected, e => Assert.Equal(e.Value, text.Series("container_" + e.Name, labels)));
        Assert.Equal(12, text.Series("container_fs_writes_total", "device=/dev/sda"));
        Assert.NotNull(text.Series("node_cpu_usage_seconds_total"));
    }

    [Fact]
    public async Task With_crun_and_systemd_the_figures_are_those_of_the_cgroup_below_the_scope()
    {
        const string scope = PodCgroup + "/cri-containerd-c-2.scope";
        WriteUnified(scope);
        WriteUnified($"{scope}/container");
        Write($"{scope}/cpu.stat", "usage_usec 3000000\nnr_periods 60\nnr_throttled 1\nthrottled_usec 5000");
        Write($"{scope}/cpu.max", "60000 100000");
        Write($"{scope}/memory.events", "oom_kill 0");
        Write($"{scope}/memory.swap.max", "4096");
        Write($"{scope}/container/memory.swap.max", "0");
        File.Delete($"{_top}/{scope}/container/io.stat");
        var text = await Stats().CadvisorMetricsAsync(default);
        Assert.All(Expected, e => Assert.Equal(e.Value, text.Series("container_" + e.Name, Main, $"id=/{scope}")));
        Assert.Equal(0, new KernelCounters(_top).OfCgroup("/" + scope)!.SwapLimit);
    }

    [Fact]
    public async Task A_container_without_a_CPU_limit_has_no_series_for_throttling()
    {
        WriteUnified($"{PodCgroup}/c-2");
        Write($"{PodCgroup}/c-2/cpu.max", "max 100000");
        Assert.Null((await Stats().CadvisorMetricsAsync(default)).Series("container_cpu_cfs_periods_total"));
    }

    [Fact]
    public async Task Traffic_is_that_of_the_pod_even_if_the_sandbox_has_no_process()
    {
        WriteUnified($"{PodCgroup}/crio-c-2");
        Write($"{PodCgroup}/cgroup.procs", "7"); // a monitor of the runtime
        Write($"{PodCgroup}/crio-c-2/cgroup.procs", "8");
        foreach (var (process, network) in new[] { ("self", 1), ("7", 1), ("8", 2) })
        {
            Link($"{process}/ns/net", $"net:[{network}]");
            Write($"{process}/net/dev", $"\n\neth0: {network}00 10 1 2 0 0 0 0 {network}50 20 3 4 0 0 0 0");
        }
        var text = await Stats().CadvisorMetricsAsync(default);
        string[] directions = ["receive", "transmit"], kinds = ["bytes", "packets", "errors", "packets_dropped"];
        Assert.Equal([200, 10, 1, 2, 250, 20, 3, 4],
            directions.SelectMany(_ => kinds, (direction, kind) => text.Series($"container_network_{direction}_{kind}_total", "pod=web")));
        Assert.Equal(200, text.Series("container_network_receive_bytes_total", "container=", "image=pause", "interface=eth0"));
        Assert.Equal(100, text.Series("container_network_receive_bytes_total", "id=/"));
    }

    [Fact]
    public async Task Resource_metrics_have_the_pod_and_containers_that_only_the_runtime_can_measure()
    {
        WriteUnified(PodCgroup);
        var cpu = new Cri.CpuUsage { UsageCoreNanoSeconds = new() { Value = 2_000_000_000 } };
        _world.Runtime.Stats = [new() { Attributes = new() { Id = "c-2" }, Cpu = cpu }];
        var text = await Stats().ResourceMetricsAsync(default);
        Assert.Contains("container_cpu_usage_seconds_total{container=\"main\",namespace=\"shop\",pod=\"web\"} 2 1767225600000\n", text,
            StringComparison.Ordinal);
        Assert.Equal(3, text.Series("pod_cpu_usage_seconds_total", "namespace=shop", "pod=web"));
        Assert.Equal(700, text.Series("pod_memory_working_set_bytes"));
        Assert.NotNull(text.Series("container_start_time_seconds", Main));
        Assert.Equal(0, text.Series("resource_scrape_error"));
    }

    [Fact]
    public async Task A_runtime_that_fails_is_a_scrape_error()
    {
        _world.Runtime.StatsError = new RuntimeException("Unavailable", "connection refused");
        Assert.Equal(1, (await Stats().ResourceMetricsAsync(default)).Series("resource_scrape_error"));
    }

    private StatsSummary Stats()
    {
        var settings =
            new KubeletSettings { NodeName = "n", Kubeconfig = "", RuntimeEndpoint = "", RootDir = "", LogRoot = "", CgroupRoot = "/node" };
        var sources = new SummarySources(settings, null!, _world.Runtime, new PodCgroups(_top), null!, 4096, null!, _world.Time)
        {
            Kernel = new KernelCounters(_top, _top, $"{_top}/block"),
        };
        return new(new(sources, () => [Samples.Pod()], () => []) { ReadSandboxImage = (_, _) => Task.FromResult<string?>("pause") }, 2, 0);
    }

    private void WriteUnified(string path)
    {
        Write("cgroup.controllers", "cpu io memory");
        Write($"{path}/cpu.stat",
            "usage_usec 3000000\nuser_usec 2000000\nsystem_usec 1000000\nnr_periods 70\nnr_throttled 7\nthrottled_usec 500000");
        Write($"{path}/cpu.max", "50000 100000");
        Write($"{path}/cpu.weight", "1");
        Write($"{path}/memory.stat", "anon 600\nfile 350\ninactive_file 300");
        Write($"{path}/memory.current", "1000");
        Write($"{path}/memory.swap.current", "5");
        Write($"{path}/memory.events", "oom 9\noom_kill 4");
        Write($"{path}/io.stat", "7:0 \n7:1 8:0 rbytes=4096 wbytes=8192 rios=11 wios=12 dbytes=0 dios=0");
    }

    private void WriteLegacy(string path)
    {
        Write($"cpu,cpuacct/{path}/cpuacct.usage", "3000000000");
        Write($"cpu,cpuacct/{path}/cpuacct.stat", "user 200\nsystem 100");
        Write($"cpu,cpuacct/{path}/cpu.stat", "nr_periods 70\nnr_throttled 7\nthrottled_time 500000000");
        Write($"cpu,cpuacct/{path}/cpu.cfs_quota_us", "50000");
        Write($"cpu,cpuacct/{path}/cpu.cfs_period_us", "100000");
        Write($"cpu,cpuacct/{path}/cpu.shares", "2");
        Write($"memory/{path}/memory.stat", "cache 1\ntotal_rss 600\ntotal_cache 350\ntotal_inactive_file 300\ntotal_swap 5");
        Write($"memory/{path}/memory.usage_in_bytes", "1000");
        Write($"memory/{path}/memory.oom_control", "under_oom 0\noom_kill 4");
        Write($"blkio/{path}/blkio.throttle.io_serviced_recursive", "8:0 Read 11\n8:0 Write 12\n8:0 Total 23\nTotal 23");
        Write($"blkio/{path}/blkio.throttle.io_service_bytes_recursive", "8:0 Read 4096\n8:0 Write 8192\nTotal 12288");
    }

    private void Write(string file, string text) => File.WriteAllText(Prepare(file), text + "\n");

    private void Link(string file, string target) => File.CreateSymbolicLink(Prepare(file), target);

    private string Prepare(string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{_top}/{file}")!);
        return $"{_top}/{file}";
    }
}
