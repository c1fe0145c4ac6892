using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Eviction;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Protections.NamespaceBudgets;

/// <summary>Memory that outlives its pod.</summary>
public sealed class NamespaceMemoryTests : IDisposable
{
    private const long MiB = 1 << 20;
    private readonly string _cgroups = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_cgroups, recursive: true);

    [Theory]
    [InlineData(1, "104857600", 368)]
    [InlineData(1, "9223372036854771712", 0)]
    [InlineData(2, "104857600", 368)]
    [InlineData(2, "max", 0)]
    public void Shared_memory_of_ended_pods_counts_but_cached_files_do_not(int version, string limit, long overLimits)
    {
        if (version == 2) File.WriteAllText(Path.Combine(_cgroups, "cgroup.controllers"), "");
        Write(version, "ns-shop", used: 600 * MiB, "max");
        Write(version, "ns-shop/poda", used: 10 * MiB, limit);
        Write(version, "ns-shop/podb", used: 20 * MiB, "104857600");

        Assert.Equal(new NamespaceMemory(538 * MiB, overLimits * MiB), new PodCgroups(_cgroups).MeasureNamespace("/ns-shop"));
        Assert.Equal(default, new PodCgroups(_cgroups).MeasureNamespace("/ns-other"));
    }

    [Fact]
    public async Task A_new_pod_waits_while_its_namespace_exceeds_its_limits()
    {
        await using var world = new WorkerWorld { NamespaceMemory = _ => new(101 * MiB, 101 * MiB) };
        world.Start(Limited("100Mi"));
        await world.HearAsync("Warning FailedCreatePodSandBox: Failed to create pod sandbox: rpc error: code = ResourceExhausted desc = "
            + "the namespace exceeds the memory limits of its pods on this node, "
            + LeftoverMemory.Memory.Explain("because ended pods have left shared memory or files on a tmpfs"));
        Assert.Empty(world.Cgroups);

        world.NamespaceMemory = _ => new(100 * MiB, 100 * MiB);
        await world.SeeLaterAsync((s, _) => s.Phase == "Running");
    }

    [Fact]
    public async Task Critical_pods_and_those_without_a_limit_do_not_wait()
    {
        foreach (var pod in new[] { Pod(), Limited("100Mi").With(s => s with { Priority = 2_000_000_000 }) })
        {
            await using var world = new WorkerWorld { NamespaceMemory = _ => new(500 * MiB, 500 * MiB) };
            world.Start(pod);
            await world.SeeAsync(s => s.Phase == "Running");
        }
    }

    [Fact]
    public async Task A_started_pod_restarts_its_containers_while_its_namespace_exceeds_its_limits()
    {
        await using var world = new WorkerWorld();
        world.Start(Limited("100Mi"));
        await world.SeeAsync(s => s.Phase == "Running");
        world.NamespaceMemory = _ => new(500 * MiB, 500 * MiB);
        world.HearExit(world.Runtime.Exit("main", 1));
        await world.SeeLaterAsync((s, _) => s.ContainerStatuses![0] is { RestartCount: 1, State.Running: not null });
    }

    [Fact]
    public async Task Under_memory_pressure_the_namespace_that_holds_such_memory_loses_a_pod()
    {
        await using var world = new WorkerWorld { Usage = new CgroupUsage(50 * MiB, 0, []) };
        world.NamespaceMemory = path => path == "/kubepods/ns-shop" ? new(500 * MiB, 0) : default;
        var reader = new PodUsageReader(world.Runtime, world, "/", new KubeletPaths(_cgroups, ""), NullLogger.Instance,
            (_, _) => Task.FromResult<string?>(null),
            new BackgroundWalks<PodUsage>(world.Time, NullLogger.Instance));
        Pod[] pods = [Pod() with { Metadata = new ObjectMeta { Namespace = "other", Name = "web", Uid = "u-2" } }, Limited("100Mi")];

        var usages = await reader.ReadAsync(pods, hasDisks: false, default);

        Assert.Equal("shop", EvictionPlan.First(usages, new NodePressures(Memory: true, false, false))!.Value.Pod.Namespace);
    }

    private static Pod Limited(string amount)
    {
        var memory = new Dictionary<string, Quantity> { ["memory"] = new(amount) };
        return Pod(Container("main") with { Resources = new ResourceRequirements { Requests = memory, Limits = memory } });
    }

    /// <summary>Writes the files of a cgroup that has three times as much in caches as it uses.</summary>
    private void Write(int version, string path, long used, string limit)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_cgroups, version == 1 ? "memory" : "", path)).FullName;
        File.WriteAllText(Path.Combine(folder, version == 1 ? "memory.limit_in_bytes" : "memory.max"), limit);
        File.WriteAllText(Path.Combine(folder, version == 1 ? "memory.usage_in_bytes" : "memory.current"), $"{4 * used}");
        File.WriteAllText(Path.Combine(folder, "memory.stat"), version == 1
            ? $"inactive_anon 0\ntotal_inactive_anon {used}\ntotal_active_file {used}\ntotal_inactive_file {used}\n"
            : $"inactive_anon {used}\nactive_file {used}\ninactive_file {used}\nslab {used}\nslab_reclaimable {used}\n");
    }
}
