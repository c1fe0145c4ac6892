using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Kubelet.Tests;

/// <summary>Options with other values than those of a local cluster.</summary>
public sealed class OptionTests : IDisposable
{
    private static readonly KubeletOptions Flags = new() { Kubeconfig = "k" };

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_root_is_absolute_and_keeps_its_links()
    {
        Directory.CreateDirectory(Path.Combine(_folder, "data"));
        var link = Directory.CreateSymbolicLink(Path.Combine(_folder, "link"), "data").FullName;

        Assert.Equal(link, KubeletSettings.From(Flags with { RootDir = Path.GetRelativePath(".", link) + "/" }, "m").RootDir);
    }

    [Theory]
    [InlineData("0%")]
    [InlineData("100%")]
    public void A_threshold_can_be_turned_off(string limit) =>
        Assert.Null(EvictionThresholds.Parse(["nodefs.available<" + limit]).NodeDisk.Text);

    [Theory]
    [InlineData("101%")]
    [InlineData("-1%")]
    [InlineData("NaN%")]
    [InlineData("-1Gi")]
    public void A_threshold_out_of_range_is_refused(string limit) =>
        Assert.Throws<FlagException>(() => EvictionThresholds.Parse(["nodefs.available<" + limit]));

    [Theory]
    [InlineData("25%")]
    [InlineData("1Gi")]
    public void Both_forms_of_a_threshold_lower_what_is_allocatable(string limit)
    {
        var settings = KubeletSettings.From(Flags with { EvictionHard = ["memory.available<" + limit, "nodefs.available<" + limit] }, "m");
        var allocatable = NodeBuilder.Allocatable(settings, new MachineFacts { MemoryBytes = 4L << 30, DiskBytes = 4L << 30 });
        Assert.Equal((3L << 30, 3L << 30), (allocatable["memory"].Value, allocatable["ephemeral-storage"].Value));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1_000_001, true)]
    public void A_percentage_of_memory_refers_to_the_capacity_of_the_node(long used, bool isPressure)
    {
        var reader = new NodeRoomReader("/", 1_000_000, new CgroupLimits(2, null, 1_050_000), () => new CgroupUsage(used, 0, []));
        Assert.Equal(isPressure, NodePressures.Judge(reader.Read(), EvictionThresholds.Parse(["memory.available<5%"])).Memory);
    }

    [Theory]
    [InlineData("/dev/shm", true)]
    [InlineData("/", false)]
    [InlineData("/only/the/runtime/sees/this", false)]
    public async Task The_disk_of_the_images_is_measured_if_it_is_another_one(string folder, bool isSeparate)
    {
        var reader = new NodeRoomReader("/", 0, new CgroupLimits(2, null, null), () => new CgroupUsage(0, 0, []));
        await reader.FindImagesAsync(new FakeRuntime(TimeProvider.System) { ImageFolder = folder }, TimeProvider.System, default);
        Assert.Equal(isSeparate ? new DriveInfo(folder).TotalSize : -1, reader.Read().Images?.Total ?? -1);
    }

    [Fact]
    public void Each_disk_has_its_own_thresholds()
    {
        const long gib = 1L << 30;
        var thresholds = EvictionThresholds.Parse(["nodefs.available<1Gi", "imagefs.available<5Gi", "imagefs.inodesFree<5%"]);
        var images = new DiskRoom(10 * gib, 100 * gib, 1_000_000, 1_000_000);
        var room = new NodeRoom(gib, gib, gib + 1, 100 * gib, 1, 1000) { FilesAvailable = 1, FilesTotal = 100, Images = images };

        Assert.True(NodePressures.HasRoomForImages(room, thresholds, new DiskUsage(0, 0)));
        Assert.False(NodePressures.HasRoomForImages(room, thresholds, new DiskUsage(5 * gib, 0)));
        Assert.True(NodePressures.Judge(room with { Images = images with { Available = 4 * gib } }, thresholds).Disk);
        Assert.True(NodePressures.Judge(room with { Images = images with { FilesAvailable = 1 } }, thresholds).Files);
    }

    [Fact]
    public void A_node_takes_the_first_address_that_is_found_or_starts_without_one()
    {
        static string Detect(AddressFamily family) => family == AddressFamily.InterNetwork ? "10.0.0.1" : "fd00::1";

        Assert.Equal("10.0.0.1", Assert.Single(NodeIps.Complete([], Detect)));
        Assert.Equal("fd00::1,10.0.0.2", string.Join(',', NodeIps.Complete(["::", "10.0.0.2"], Detect)));
        Assert.Equal("10.0.0.1", Assert.Single(NodeIps.Complete([], _ => null, Detect)));
        Assert.Empty(NodeIps.Complete([], _ => null));
        Assert.Empty(NodeIps.Complete(["0.0.0.0", "fd00::2"], _ => null));
        Assert.NotEqual("127.0.0.1", NodeIps.OfInterfaces(AddressFamily.InterNetwork));
        Assert.Throws<FlagException>(() => NodeIps.Complete(["node-1"], Detect));
        Assert.NotEqual("0.0.0.0", DefaultRoute.SourceAddress(AddressFamily.InterNetwork));
    }

    [Theory]
    [InlineData(null, "10.0.0.1", true)]
    [InlineData("192.168.0.1", "10.0.0.1", true)]
    [InlineData("10.0.0.1", "10.0.0.1", false)]
    public async Task A_kubelet_is_restarted_if_a_late_default_route_has_another_address(string? first, string late, bool isRestarted)
    {
        var time = new TestTime();
        string? route = null;
        // The interface of the first address is down in the meantime.
        var watch = NodeIps.WatchAsync([], NodeIps.Complete([], _ => first), [_ => route, _ => null], time, NullLogger.Instance, default);
        Assert.False(watch.IsCompleted);

        route = late;
        time.Advance(5);

        var failure = await Record.ExceptionAsync(() => watch.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(isRestarted ? typeof(RestartException) : null, failure?.GetType());
    }

    [Fact]
    public async Task A_kubelet_is_restarted_if_IPv4_is_configured_after_IPv6()
    {
        var time = new TestTime();
        Dictionary<AddressFamily, string> routes = new() { [AddressFamily.InterNetworkV6] = "fd00::1" };
        var watch = NodeIps.WatchAsync([], ["fd00::1"], [family => routes.GetValueOrDefault(family)], time, NullLogger.Instance, default);
        Assert.False(watch.IsCompleted);

        routes[AddressFamily.InterNetwork] = "10.0.0.1";
        time.Advance(5);

        await Assert.ThrowsAsync<RestartException>(() => watch.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void Zero_stands_for_the_default_and_less_is_refused()
    {
        var settings = KubeletSettings.From(Flags with { MaxPods = 0, NodeStatusUpdateFrequency = TimeSpan.Zero }, "m");
        Assert.Equal((110, TimeSpan.FromSeconds(10)), (settings.MaxPods, settings.StatusFrequency));
        Assert.Throws<FlagException>(() => KubeletSettings.From(Flags with { MaxPods = -1 }, "m"));
    }

    [Fact]
    public void A_resolver_configuration_must_exist_unless_it_is_turned_off()
    {
        Assert.Throws<FlagException>(() => KubeletSettings.From(Flags with { ResolvConf = Path.Combine(_folder, "missing") }, "m"));
        Assert.All(["", "/dev/null"], path => Assert.Equal(path, KubeletSettings.From(Flags with { ResolvConf = path }, "m").ResolvConf));
    }

    [Fact]
    public void Without_a_cluster_domain_pods_search_only_the_domains_of_the_node() =>
        Assert.Equal(["example.com"], DnsConfig.For(new Pod(), ["10.96.0.10"], "", ResolverConfig.Parse("search example.com")).Searches);
}
