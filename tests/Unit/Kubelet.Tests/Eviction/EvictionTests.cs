using System.Diagnostics;
using MiniKube.Node.Kubelet.Eviction;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Eviction;

public sealed class EvictionTests
{
    private static readonly Dictionary<string, long> Nothing = [];

    [Fact]
    public void A_pod_that_exceeds_the_limit_of_a_volume_or_container_is_evicted()
    {
        var limits = new Dictionary<string, Quantity> { ["ephemeral-storage"] = new("2Ki") };
        var volume = new Volume { Name = "tmp", EmptyDir = new EmptyDirVolumeSource { SizeLimit = new Quantity("1Ki") } };
        var pod = Pod(Container("main") with { Resources = new ResourceRequirements { Limits = limits } })
            .With(s => s with { Volumes = [volume] });
        Assert.True(EvictionPlan.LimitsDisk(pod));
        Assert.Null(EvictionPlan.OverLimit(Using(pod, layer: 1024, volume: 1024)));
        Assert.False(EvictionPlan.OverLimit(Using(pod, 0, 1025))!.IsDisruption);
        Assert.Equal("Usage of EmptyDir volume \"tmp\" exceeds the limit \"1Ki\". ", EvictionPlan.OverLimit(Using(pod, 0, 1025))?.Message);
        Assert.Equal("Container main exceeded its local ephemeral storage limit \"2Ki\". ",
            EvictionPlan.OverLimit(Using(pod, 2049, 0))?.Message);
        Assert.Equal("Pod ephemeral local storage usage exceeds the total limit of containers 2Ki. ",
            EvictionPlan.OverLimit(Using(pod, 2048, 1024))?.Message);
    }

    [Fact]
    public void A_container_with_a_limit_of_zero_is_held_only_to_the_total_of_its_pod()
    {
        static Container Limited(string name, string limit) => Container(name) with
        {
            Resources = new ResourceRequirements { Limits = new Dictionary<string, Quantity> { ["ephemeral-storage"] = new(limit) } },
        };
        var pod = Pod(Limited("main", "0"), Limited("other", "1Ki"));
        Assert.Null(EvictionPlan.OverLimit(Using(pod, layer: 1024, volume: 0)));
        Assert.NotNull(EvictionPlan.OverLimit(Using(pod, layer: 1025, volume: 0)));
    }

    [Fact]
    public void Under_pressure_the_least_important_pod_above_its_request_goes_first()
    {
        PodUsage[] pods = [Named("critical", 2_000_000_000, 900), Named("high", 10, 800), Named("low", 1, 100), Named("idle", 0, 0)];
        Assert.Equal(["critical"], pods.Where(p => EvictionPlan.IsCritical(p.Pod)).Select(p => p.Pod.Name));
        Assert.Null(EvictionPlan.First(pods, new NodePressures(false, false, false)));
        PodUsage[] forking = [pods[1] with { Tasks = 10 }, pods[3] with { Tasks = 2000 }];
        Assert.Equal("idle", EvictionPlan.First(forking, new NodePressures(false, false, Pids: true))!.Value.Pod.Name);
        PodUsage[] writing = [pods[1] with { Files = 10 }, pods[3] with { Files = 2000 }];
        Assert.Equal("idle", EvictionPlan.First(writing, new NodePressures(false, false, false, Files: true))!.Value.Pod.Name);
        var (pod, failure) = EvictionPlan.First(pods, new NodePressures(Memory: true, Disk: false, Pids: false))!.Value;
        Assert.Equal("memory.available", failure.Signal);
        Assert.Equal("imagefs.available", EvictionPlan.First(pods, new(false, true, false) { IsImageDisk = true })!.Value.Failure.Signal);
        Assert.Equal(("low", "Evicted", "The node was low on resource: memory. "), (pod.Name, failure.Reason, failure.Message));
        Assert.True(failure.IsDisruption);
    }

    [Fact]
    public void Without_process_ids_the_namespace_that_has_the_most_loses_a_pod()
    {
        PodUsage[] pods = [Forking("victim", "large", 300), Forking("greedy", "a", 200), Forking("greedy", "b", 250)];
        Assert.Equal("b", EvictionPlan.First(pods, new NodePressures(false, false, Pids: true))!.Value.Pod.Name);

        static PodUsage Forking(string ns, string name, long tasks) =>
            Named(name, 0, 0) with { Tasks = tasks, Pod = new Pod { Metadata = new ObjectMeta { Namespace = ns, Name = name } } };
    }

    [Fact]
    public void Pods_that_have_all_process_ids_they_can_have_are_pressure()
    {
        var room = new NodeRoom(1 << 30, 1 << 30, 1L << 40, 1L << 40, (long)(32768 * PidLimits.ThreadsOfPods), 32768);
        Assert.True(NodePressures.Judge(room, EvictionThresholds.Default).Pids);
        Assert.False(NodePressures.Judge(room with { PidsUsed = 20_000 }, EvictionThresholds.Default).Pids);
    }

    [Theory]
    [InlineData(32768, 200_000, 1, 8192, 4096)]
    [InlineData(4_194_304, 61_000, 3, 18_300, 4096)]
    [InlineData(32768, 200_000, 3, 2730, 1024)]
    [InlineData(32768, 200_000, 50, 2048, 1024)]
    [InlineData(4_194_304, 200_000, 1, 180_000, 11_250)]
    public void The_nodes_of_a_machine_share_its_process_ids(long pidMax, long threadsMax, int nodes, long allPods, long onePod) =>
        Assert.Equal(new PidLimits(allPods, onePod), PidLimits.Of(pidMax, threadsMax, nodes));

    [Theory]
    [InlineData(2000, false)]
    [InlineData(2730, true)]
    public void Pods_that_fill_the_share_of_their_node_are_pressure(long tasks, bool isPressure)
    {
        var room = new NodeRoomReader("/", 0, new CgroupLimits(2, null, null, Pids: 2730), () => new CgroupUsage(0, tasks, [])).Read();
        Assert.Equal(isPressure, NodePressures.Judge(room with { PidsUsed = tasks }, EvictionThresholds.Default).Pids);
    }

    [Theory]
    [InlineData(50, 100, "1Gi", false)]
    [InlineData(15, 100, "1Gi", true)]
    [InlineData(60, 500, "1Gi", false)]
    [InlineData(90, 500, "15%", true)]
    [InlineData(110, 500, "15%", false)]
    public void A_disk_is_scarce_if_little_is_left_of_it(long available, long total, string threshold, bool isScarce)
    {
        var room = new NodeRoom(1 << 30, 1 << 30, available << 30, total << 30, 1, 32768);
        Assert.Equal(isScarce, NodePressures.Judge(room, EvictionThresholds.Parse(["imagefs.available<" + threshold])).IsDiskScarce);
    }

    [Fact]
    public void A_file_with_several_names_counts_once()
    {
        var folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
        try
        {
            var file = Path.Combine(folder, "file");
            File.WriteAllBytes(file, new byte[1 << 20]);
            var once = DiskUsage.Of(folder).Bytes;
            using (var link = Process.Start("ln", [file, file + "-again"])) link.WaitForExit();
            Assert.InRange(DiskUsage.Of(folder).Bytes, once - (64 << 10), once + (64 << 10));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void A_deleted_file_counts_even_if_its_path_is_too_long_to_read()
    {
        var folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
        using var root = Inode.At(folder);
        using var deep = InnerPath.Open(root, string.Join('/', Enumerable.Repeat(new string('d', 250), 20)), root.Mode);
        using var open = File.Create($"{deep.Path}/deleted");
        open.Write(new byte[4 << 20]);
        FolderRemoval.Remove(folder);
        Assert.True(DiskUsage.OfDeletedFiles(["self"], Path.GetTempPath()).Bytes >= 4 << 20);
    }

    [Fact]
    public void The_program_of_a_process_is_examined_because_it_need_not_be_mapped() =>
        Assert.Contains(OpenFiles.Of(["self"]), file => file.EndsWith("/exe", StringComparison.Ordinal));

    [Fact]
    public void What_a_pod_has_deleted_or_hidden_in_deep_folders_counts_too()
    {
        var folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
        try
        {
            using (var open = File.Create(Path.Combine(folder, "deleted")))
            {
                open.Write(new byte[1 << 20]);
                open.Flush(flushToDisk: true);
                File.Delete(open.Name);
                Assert.True(DiskUsage.Of(folder).Bytes < 1 << 20);
                var process = Environment.ProcessId.ToString(System.Globalization.CultureInfo.InvariantCulture);
                Assert.True(DiskUsage.OfDeletedFiles([process], folder).Bytes >= 1 << 20);

                using var elsewhere = File.Create($"/dev/shm/mk-kubelet-test-{process}");
                elsewhere.Write(new byte[16 << 20]);
                elsewhere.Flush();
                File.Delete(elsewhere.Name);
                Assert.True(DiskUsage.OfDeletedFiles([process], folder).Bytes < 16 << 20);
            }

            Directory.CreateDirectory(folder + string.Concat(Enumerable.Repeat("/d", 250)));
            Assert.Equal(DiskUsage.Immeasurable, DiskUsage.Of(folder));
            var volumes = Enumerable.Range(0, 10_000).ToDictionary(i => $"v{i}", _ => DiskUsage.Immeasurable.Bytes);
            Assert.Equal(DiskUsage.Immeasurable.Bytes, new PodUsage(new Pod(), 0, volumes, volumes).Disk);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void Links_and_holes_take_no_space()
    {
        var folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
        try
        {
            var empty = DiskUsage.Of(folder).Bytes;
            File.CreateSymbolicLink(Path.Combine(folder, "link"), "/usr");
            using (var sparse = File.Create(Path.Combine(folder, "sparse"))) sparse.SetLength(1L << 30);
            Assert.InRange(DiskUsage.Of(folder).Bytes, empty, empty + (64 << 10));
            File.WriteAllBytes(Path.Combine(folder, "full"), new byte[1 << 20]);
            Assert.True(DiskUsage.Of(folder).Bytes >= 1 << 20);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static PodUsage Using(Pod pod, long layer, long volume) =>
        new(pod, 0, new Dictionary<string, long> { ["main"] = layer }, new Dictionary<string, long> { ["tmp"] = volume });

    private static PodUsage Named(string name, int priority, long memory)
    {
        var pod = Pod().With(s => s with { Priority = priority });
        return new PodUsage(pod with { Metadata = pod.Metadata! with { Name = name } }, memory, Nothing, Nothing);
    }
}
