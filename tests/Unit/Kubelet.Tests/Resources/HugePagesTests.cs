using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Registration;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Resources;

public sealed class HugePagesTests : IDisposable
{
    private const string Cgroup = "/kubepods/ns-shop/podu";
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_pages_of_the_machine_are_reported_and_are_not_allocatable_as_memory()
    {
        var settings = KubeletSettings.From(new KubeletOptions { Kubeconfig = "k" }, "node");
        var facts = new MachineFacts { MemoryBytes = 4L << 30 };
        var allocatable = NodeBuilder.Allocatable(settings, facts with { HugePages = Machine() });
        Assert.Equal(("20Mi", "0"), (allocatable["hugepages-2Mi"].Text, allocatable["hugepages-64Ki"].Text));
        Assert.Equal(20 << 20, Amount.Units(NodeBuilder.Allocatable(settings, facts)["memory"]) - Amount.Units(allocatable["memory"]));
        Assert.Empty(HugePages.OfMachine(_folder + "/missing").Bytes);
    }

    [Theory]
    [InlineData("cgroup.controllers", "", "max")]
    [InlineData("hugetlb/cgroup.procs", "hugetlb", "limit_in_bytes")]
    public void A_pod_is_limited_to_what_it_requests(string marker, string tree, string limit)
    {
        Write(marker);
        string[] files = [Write($"{tree}{Cgroup}/hugetlb.2MB.{limit}"), Write($"{tree}{Cgroup}/hugetlb.2MB.rsvd.{limit}")];
        var cgroups = new PodCgroups(_folder) { HugePages = Machine() };
        cgroups.Ensure(Cgroup, CgroupLimits.ForPod(Pod(Using("2Mi"), Container("plain"))));
        Assert.All(files, file => Assert.Equal("1073741824", File.ReadAllText(file)));
        cgroups.Ensure(Cgroup, CgroupLimits.ForPod(Pod(Container("plain"))));
        Assert.All(files, file => Assert.Equal("0", File.ReadAllText(file)));
    }

    [Fact]
    public void A_missing_controller_stops_no_pod()
    {
        Assert.True(new PodCgroups(_folder) { HugePages = Machine() }.Ensure(Cgroup, CgroupLimits.ForPod(Pod(Using("2Mi")))));
        Assert.False(Directory.Exists(_folder + "/hugetlb"));
    }

    [Fact]
    public void The_runtime_gets_limits_only_for_pods_that_request_pages()
    {
        var (user, plain) = (Using("2Mi"), Container("plain"));
        Assert.Equal(["2MB 1073741824"], Limits(Pod(user, plain), user));
        Assert.Equal(["2MB 0"], Limits(Pod(user, plain), plain));
        Assert.Empty(Limits(Pod(plain), plain));
        Assert.Equal(CgroupLimits.ForPod(Pod(user)), CgroupLimits.ForPod(Pod(Using("2Mi"))));

        static IEnumerable<string> Limits(Pod pod, Container container) =>
            CgroupLimits.ForContainer(pod, container, 1L << 32).HugepageLimits.Select(l => $"{l.PageSize} {l.Limit}");
    }

    [Fact]
    public void A_volume_has_a_page_size_that_the_pod_requests()
    {
        Assert.Equal(2 << 20, EmptyDirType.PageSize(Pod(Using("2Mi")), "HugePages"));
        Assert.Equal(1 << 30, EmptyDirType.PageSize(Pod(Using("2Mi", "1Gi")), "HugePages-1Gi"));
        Assert.Throws<VolumeException>(() => EmptyDirType.PageSize(Pod(Using("2Mi", "1Gi")), "HugePages"));
        Assert.Throws<VolumeException>(() => EmptyDirType.PageSize(Pod(Using("2Mi")), "HugePages-1Gi"));
    }

    private static Container Using(params string[] sizes) =>
        Container("user") with { Resources = new() { Limits = sizes.ToDictionary(size => "hugepages-" + size, _ => new Quantity("1Gi")) } };

    private HugePages Machine()
    {
        Write("sys/hugepages-2048kB/nr_hugepages", "10\n");
        Write("sys/hugepages-64kB/nr_hugepages", "0\n");
        return HugePages.OfMachine(_folder + "/sys");
    }

    private string Write(string name, string text = "")
    {
        var file = Path.Join(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
        return file;
    }
}
