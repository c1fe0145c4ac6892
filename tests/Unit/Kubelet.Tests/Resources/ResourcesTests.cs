using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Resources;

public sealed class ResourcesTests
{
    private static Container Sized(string name, string? cpu = null, string? memory = null, string? cpuLimit = null,
        string? memoryLimit = null) =>
            Container(name) with
            {
                Resources = new ResourceRequirements { Requests = Map(cpu, memory), Limits = Map(cpuLimit, memoryLimit) },
            };

    private static Dictionary<string, Quantity> Map(string? cpu, string? memory)
    {
        var map = new Dictionary<string, Quantity>();
        if (cpu is not null) map["cpu"] = new Quantity(cpu);
        if (memory is not null) map["memory"] = new Quantity(memory);
        return map;
    }

    [Theory]
    [InlineData(null, null, null, null, "BestEffort")]
    [InlineData("100m", null, null, null, "Burstable")]
    [InlineData("100m", "64Mi", "100m", "64Mi", "Guaranteed")]
    [InlineData(null, null, "100m", "64Mi", "Guaranteed")]
    [InlineData("100m", "64Mi", "200m", "64Mi", "Burstable")]
    public void Quality_of_service_follows_requests_and_limits(string? cpu, string? memory, string? cpuLimit, string? memoryLimit,
        string expected) =>
            Assert.Equal(expected, QosClass.Of(Pod(Sized("a", cpu, memory, cpuLimit, memoryLimit))));

    [Fact]
    public void Only_static_pods_can_take_the_room_of_a_static_pod()
    {
        var allocatable = new Dictionary<string, Quantity> { ["cpu"] = new("1"), ["pods"] = new("1") };
        var ofUser = Pod(Sized("a", "1"));
        var source = new Dictionary<string, string> { ["kubernetes.io/config.source"] = "file" };
        var ofFile = ofUser with { Metadata = ofUser.Metadata! with { Annotations = source } };
        Assert.Null(PodAdmission.Check(ofFile, [ofUser], allocatable, null));
        Assert.NotNull(PodAdmission.Check(ofFile, [ofFile], allocatable, null));
    }

    [Fact]
    public void A_pod_limit_exists_only_when_every_container_has_one()
    {
        var limits = CgroupLimits.ForPod(Pod(Sized("a", "100m", "32Mi", "200m", "64Mi"), Sized("b", "100m", "32Mi", "300m")));
        Assert.Equal(50_000, limits.CpuQuotaMicroseconds);
        Assert.Null(limits.MemoryBytes);
        Assert.Equal(204, limits.CpuShares);
    }

    [Fact]
    public void An_init_container_without_a_limit_is_not_held_to_that_of_the_others()
    {
        var pod = Pod(Sized("a", "100m", "32Mi", "200m", "64Mi")).With(s => s with { InitContainers = [Sized("i", cpuLimit: "500m")] });
        var limits = CgroupLimits.ForPod(pod);
        Assert.Null(limits.MemoryBytes);
        Assert.Equal(50_000, limits.CpuQuotaMicroseconds);
        var limited = pod.With(
            s => s with { Resources = new ResourceRequirements { Limits = new Dictionary<string, Quantity> { ["memory"] = new("1Gi") } } });
        Assert.Equal(1L << 30, CgroupLimits.ForPod(limited).MemoryBytes);
    }

    [Fact]
    public void A_container_with_a_limit_of_zero_is_not_held_to_that_of_the_others()
    {
        var (limited, unlimited) = (Sized("a", cpuLimit: "100m", memoryLimit: "64Mi"), Sized("b", cpuLimit: "0", memoryLimit: "0"));
        Pod[] pods = [Pod(limited, unlimited), Pod(limited).With(s => s with { InitContainers = [unlimited] })];
        Assert.All(pods, pod => Assert.Equal(new CgroupLimits(102, null, null), CgroupLimits.ForPod(pod)));
    }

    [Fact]
    public void The_downward_API_shows_the_allocatable_amount_for_a_limit_of_zero() => Assert.Equal("4",
        FieldPaths.Resource(Pod(Sized("a", cpuLimit: "0")), "a", new ResourceFieldSelector { Resource = "limits.cpu" }, Map("4", null)));

    [Fact]
    public void A_huge_CPU_limit_gets_the_largest_quota_that_the_kernel_accepts() =>
        Assert.InRange(CgroupLimits.QuotaFor(long.MaxValue), 1L << 43, (1L << 44) - 1);

    [Fact]
    public void Cgroups_are_grouped_by_namespace()
    {
        Assert.Equal("/mk/node-1/kubepods/ns-shop/podu-1", CgroupPath.ForPod("/mk/node-1", Pod()));
        Assert.Equal("/kubepods/ns-shop/podu-1", CgroupPath.ForPod("/", Pod(Sized("a", "1", "1Gi", "1", "1Gi"))));
    }

    [Fact]
    public void Oom_scores_spare_guaranteed_pods_and_offer_best_effort_ones()
    {
        const long memory = 4L << 30;
        Assert.Equal(-997, OomScore.Of(Pod(Sized("a", "1", "1Gi", "1", "1Gi")), Sized("a", "1", "1Gi", "1", "1Gi"), memory));
        Assert.Equal(1000, OomScore.Of(Pod(), Container("a"), memory));
        Assert.Equal(-997, OomScore.Of(Pod().With(s => s with { PriorityClassName = "system-node-critical" }), Container("a"), memory));
        Assert.Equal(750, OomScore.Of(Pod(Sized("a", null, "1Gi")), Sized("a", null, "1Gi"), memory));
        Assert.Equal(976, OomScore.Of(Pod(Sized("a", null, "100Mi")), Sized("a", null, "100Mi"), memory));
    }

    [Fact]
    public void Admission_says_what_is_out_in_kubernetes_words()
    {
        var allocatable = new Dictionary<string, Quantity> { ["cpu"] = new("1"), ["memory"] = new("1Gi"), ["pods"] = new("10") };
        Assert.Null(PodAdmission.Check(Pod(Sized("a", "500m")), [Pod(Sized("b", "500m"))], allocatable, null));
        var failure = PodAdmission.Check(Pod(Sized("a", "600m")), [Pod(Sized("b", "500m"))], allocatable, null);
        Assert.Equal(("OutOfcpu", "Pod was rejected: Node didn't have enough resource: cpu, requested: 600, used: 500, capacity: 1000"),
            (failure!.Reason, failure.Message));
        Assert.Equal("OutOfmemory", PodAdmission.Check(Pod(Sized("a", null, "2Gi")), [], allocatable, null)!.Reason);
    }

    [Fact]
    public void An_extended_resource_is_what_the_node_object_says()
    {
        var pod = Pod(Container("a") with
        {
            Resources = new ResourceRequirements { Requests = new Dictionary<string, Quantity> { ["example.com/gpu"] = new("2") } },
        });
        MiniKube.Machinery.Api.Types.Core.Node Offering(string name) =>
            Node() with { Status = new NodeStatus { Allocatable = new Dictionary<string, Quantity> { [name] = new("3") } } };
        var allocatable = new Dictionary<string, Quantity> { ["pods"] = new("10") };
        Assert.Null(PodAdmission.Check(pod, [], allocatable, Offering("example.com/gpu")));
        Assert.Equal("OutOfexample.com/gpu", PodAdmission.Check(pod, [pod], allocatable, Offering("example.com/gpu"))!.Reason);
        Assert.Null(PodAdmission.Check(pod, [pod], allocatable, Offering("example.com/other")));
    }

    [Theory]
    [InlineData("9000000000000000", null, "OutOfcpu")]
    [InlineData(null, "5000000000000000", "OutOfmemory")]
    public void Requests_beyond_all_bounds_are_not_taken_for_small_ones(string? cpu, string? memory, string reason)
    {
        var allocatable = new Dictionary<string, Quantity> { ["cpu"] = new("1"), ["memory"] = new("1Gi"), ["pods"] = new("10") };
        Assert.Equal(reason, PodAdmission.Check(Pod(Sized("a", cpu, memory), Sized("b", cpu, memory)), [], allocatable, null)?.Reason);
    }

    [Fact]
    public void A_huge_request_does_not_fit_on_a_very_large_node() =>
        Assert.Equal("OutOfmemory", PodAdmission.Check(Pod(Sized("a", null, "1Ei")), [], Map(null, "100Ti"), null)?.Reason);

    [Fact]
    public void The_requests_of_many_huge_pods_do_not_overflow()
    {
        var allocatable = new Dictionary<string, Quantity> { ["memory"] = new("1Gi"), ["pods"] = new("1000") };
        var others = Enumerable.Repeat(Pod(Sized("b", null, "1Ei")), 300).ToList();
        Assert.Equal("OutOfmemory", PodAdmission.Check(Pod(Sized("a", null, "1Mi")), others, allocatable, null)?.Reason);
    }

    [Theory]
    [InlineData(2, null)]
    [InlineData(3, "OutOfmemory")]
    public void Requests_add_up_on_a_very_large_node(int running, string? reason)
    {
        var allocatable = new Dictionary<string, Quantity> { ["memory"] = new("100T") };
        var pod = Pod(Sized("a", null, "30T"));
        Assert.Equal(reason, PodAdmission.Check(pod, [.. Enumerable.Repeat(pod, running)], allocatable, null)?.Reason);
    }

    [Fact]
    public void Admission_refuses_a_taken_host_port_and_a_wrong_node()
    {
        var allocatable = new Dictionary<string, Quantity> { ["pods"] = new("10") };
        var port = Pod(Container("a") with { Ports = [new ContainerPort { ContainerPortValue = 80, HostPort = 8080 }] });
        Assert.Equal("NodePorts", PodAdmission.Check(port, [port], allocatable, null)!.Reason);
        Assert.Equal("PodOSNotSupported",
            PodAdmission.Check(Pod().With(s => s with { Os = new PodOS { Name = "windows" } }), [], allocatable, null)!.Reason);
        var chosen = Pod().With(s => s with { NodeSelector = new Dictionary<string, string> { ["disk"] = "ssd" } });
        Assert.Equal("NodeAffinity", PodAdmission.Check(chosen, [], allocatable, Node())!.Reason);
        var huge = chosen.With(s => s with { Containers = [Sized("a", "9000")] });
        Assert.Equal("OutOfcpu", PodAdmission.Check(huge, [], allocatable, Node())!.Reason);
        var foreign = Pod() with { Metadata = new() { Labels = new Dictionary<string, string> { ["kubernetes.io/os"] = "windows" } } };
        Assert.Equal("PodOSSelectorNodeLabelDoesNotMatch", PodAdmission.Check(foreign, [], allocatable, null)!.Reason);
        Assert.Null(PodAdmission.Check(chosen, [], allocatable, Node(("disk", "ssd"))));
        var field = new NodeSelectorRequirement { Key = "metadata.name", Operator = "In", Values = ["node-2"] };
        var required = new NodeSelector { NodeSelectorTerms = [new NodeSelectorTerm { MatchFields = [field] }] };
        var affinity = new Affinity { NodeAffinity = new NodeAffinity { RequiredDuringSchedulingIgnoredDuringExecution = required } };
        Assert.Equal("NodeAffinity", PodAdmission.Check(Pod().With(s => s with { Affinity = affinity }), [], allocatable, Node())!.Reason);
    }

    [Theory]
    [InlineData(Taints.NoExecute, "TaintToleration")]
    [InlineData(Taints.NoSchedule, null)]
    public void Admission_heeds_taints_that_would_evict_the_pod(string effect, string? reason)
    {
        var allocatable = new Dictionary<string, Quantity> { ["pods"] = new("10") };
        var node = Node() with { Spec = new NodeSpec { Taints = [new Taint { Key = "a", Effect = effect }] } };
        Assert.Equal(reason, PodAdmission.Check(Pod(), [], allocatable, node)?.Reason);
        var tolerant = Pod().With(s => s with { Tolerations = [new Toleration { Key = "a", Operator = "Exists" }] });
        Assert.Null(PodAdmission.Check(tolerant, [], allocatable, node));
    }

    [Fact]
    public void Admission_refuses_what_the_node_could_only_ignore()
    {
        var allocatable = new Dictionary<string, Quantity> { ["pods"] = new("10") };
        var profile = new SecurityContext { AppArmorProfile = new AppArmorProfile { Type = "RuntimeDefault" } };
        var confined = Pod(Container("a") with { SecurityContext = profile });
        Assert.Equal("AppArmor", PodAdmission.Check(confined, [], allocatable, null)?.Reason);
        Assert.Null(PodAdmission.Check(confined, [], allocatable, null, appArmor: true));
        var claiming = Pod().With(s => s with { ResourceClaims = [new PodResourceClaim { Name = "gpu" }] });
        Assert.Null(PodAdmission.Check(claiming, [], allocatable, null));
    }

    private static MiniKube.Machinery.Api.Types.Core.Node Node(params (string Key, string Value)[] labels) => new()
    {
        Metadata = new ObjectMeta { Name = "node-1", Labels = labels.ToDictionary(l => l.Key, l => l.Value) },
    };

    [Fact]
    public void A_probe_changes_its_verdict_only_at_the_threshold()
    {
        var counter = new ProbeCounter(new Probe { FailureThreshold = 2, SuccessThreshold = 1 });
        Assert.Equal(ProbeVerdict.Success, counter.Add(ProbeVerdict.Success));
        Assert.Null(counter.Add(ProbeVerdict.Failure));
        Assert.Null(counter.Add(ProbeVerdict.Unknown));
        Assert.Equal(ProbeVerdict.Failure, counter.Add(ProbeVerdict.Failure));
        Assert.Equal(ProbeVerdict.Success, counter.Add(ProbeVerdict.Success));
    }
}
