using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Api.Tests.Rules;

public sealed class PodResourcesTests
{
    private static readonly PodSpec TwoContainers = new() { Containers = [Requesting("1"), Requesting("1")] };

    [Fact]
    public void Containers_and_sidecars_count_together_or_the_largest_init_container_beside_its_sidecars()
    {
        Assert.Equal(2000, Cpu(TwoContainers));
        Assert.Equal(2500, Cpu(TwoContainers with { InitContainers = [Requesting("500m", "Always")] }));
        Assert.Equal(3000, Cpu(TwoContainers with { InitContainers = [Requesting("3")] }));
        Assert.Equal(2700,
            Cpu(TwoContainers with { InitContainers = [Requesting("1500m"), Requesting("500m", "Always"), Requesting("2200m")] }));
    }

    [Fact]
    public void Resources_of_the_pod_replace_the_sum_and_overhead_is_added()
    {
        var spec = TwoContainers with { Overhead = Amounts(("cpu", "100m")) };
        Assert.Equal(2100, Cpu(spec));
        Assert.Equal(2000, PodResources.Requests(new Pod { Spec = spec }, withOverhead: false)["cpu"].MilliValue);
        Assert.Equal(5100, Cpu(spec with { Resources = new ResourceRequirements { Requests = Amounts(("cpu", "5")) } }));
    }

    [Fact]
    public void While_a_container_is_resized_the_larger_amount_counts()
    {
        static Pod Resized(string spec, string allocated, string reason = "Deferred", long generation = 2) => new()
        {
            Metadata = new ObjectMeta { Generation = generation },
            Spec = new PodSpec { Containers = [Requesting(spec)] },
            Status = new PodStatus
            {
                Conditions = [new PodCondition { Type = "PodResizePending", Status = "True", Reason = reason, ObservedGeneration = 2 }],
                ContainerStatuses = [new ContainerStatus { Name = "c", AllocatedResources = Amounts(("cpu", allocated)) }],
            },
        };
        Assert.Equal(2000, PodResources.Requests(Resized("1", "2"))["cpu"].MilliValue);
        Assert.Equal(3000, PodResources.Requests(Resized("3", "2"))["cpu"].MilliValue);
        Assert.Equal(2000, PodResources.Requests(Resized("300", "2", "Infeasible"))["cpu"].MilliValue);
        Assert.Equal(3000, PodResources.Requests(Resized("3", "2", "Infeasible", generation: 3))["cpu"].MilliValue);
        Assert.Equal(1000, PodResources.Requests(Resized("1", "99", generation: 1))["cpu"].MilliValue);
        Assert.Equal(0, PodResources.Requests(Resized("1", "-1M", "Infeasible")).GetValueOrDefault("cpu").MilliValue);
    }

    [Theory]
    [InlineData(null, "3", null, 3000)]
    [InlineData(null, "1", null, 1000)]
    [InlineData("2", "1", "3", 3000)]
    [InlineData("2", "3", null, 3000)]
    [InlineData("2", "1", "2", 2000)]
    public void Lowered_amounts_count_once_the_node_has_applied_them(string? ofPod, string containerHas, string? podHas, long expected)
    {
        static ResourceRequirements? Of(string? cpu) =>
            cpu is null ? null : new() { Limits = Amounts(("cpu", cpu)), Requests = Amounts(("cpu", cpu)) };
        var pod = new Pod
        {
            Metadata = new ObjectMeta { Generation = 2 },
            Spec = new PodSpec { Resources = Of(ofPod), Containers = [new Container { Name = "c", Resources = Of("1") }] },
            Status = new PodStatus { Resources = Of(podHas), ContainerStatuses = [new() { Name = "c", Resources = Of(containerHas) }] },
        };
        Assert.Equal(expected, PodResources.SumOfLimits(pod)["cpu"].MilliValue);
        Assert.Equal(expected, PodResources.Requests(pod)["cpu"].MilliValue);
    }

    [Fact]
    public void A_limit_is_a_request_if_there_is_no_other_and_defaults_fill_the_rest()
    {
        var container = new Container { Name = "c", Resources = new ResourceRequirements { Limits = Amounts(("cpu", "2")) } };
        var requests = PodResources.Requests(new Pod { Spec = new PodSpec { Containers = [container] } },
            Amounts(("cpu", "100m"), ("memory", "1Mi")));
        Assert.Equal((2000, 1L << 20), (requests["cpu"].MilliValue, requests["memory"].Value));
    }

    [Fact]
    public void A_pod_has_a_limit_only_if_all_long_running_containers_have_one()
    {
        static Container Limited(params (string, string)[] limits) =>
            new() { Name = "c", Resources = new ResourceRequirements { Limits = Amounts(limits) } };
        var spec = new PodSpec
        {
            Containers = [Limited(("cpu", "1"), ("memory", "1Gi")), Limited(("cpu", "1"))],
            Overhead = Amounts(("cpu", "1"), ("memory", "1Gi")),
        };
        Assert.Equal(3, Assert.Single(PodResources.Limits(spec), l => l.Key == "cpu").Value.Value);
        Assert.DoesNotContain("memory", PodResources.Limits(spec).Keys);
        Assert.Equal(2L << 30,
            PodResources.Limits(
                spec with { Resources = new ResourceRequirements { Limits = Amounts(("memory", "1Gi")) } })["memory"].Value);
    }

    [Fact]
    public void Invalid_quantities_are_ignored() =>
        Assert.Equal(1000, Cpu(new PodSpec { Containers = [Requesting("many"), Requesting("1")] }));

    [Theory]
    [InlineData(null, null, null, "BestEffort")]
    [InlineData("1", null, null, "Burstable")]
    [InlineData("1", "1", "1Gi", "Guaranteed")]
    [InlineData(null, "1", "1Gi", "Guaranteed")]
    [InlineData("500m", "1", "1Gi", "Burstable")]
    [InlineData("1", "1", null, "Burstable")]
    public void Quality_of_service_follows_from_requests_and_limits(string? cpu, string? cpuLimit, string? memoryLimit, string expected)
    {
        var resources = new ResourceRequirements
        {
            Requests = Named(("cpu", cpu)),
            Limits = Named(("cpu", cpuLimit), ("memory", memoryLimit)),
        };
        Assert.Equal(expected, QosClass.Of(new PodSpec { Containers = [new Container { Resources = resources }] }));
        Assert.Equal(expected, QosClass.Of(new PodSpec { Containers = [new Container()], Resources = resources }));
    }

    private static long Cpu(PodSpec spec) => PodResources.Requests(new Pod { Spec = spec })["cpu"].MilliValue;

    private static Container Requesting(string cpu, string? restart = null) =>
        new() { Name = "c", RestartPolicy = restart, Resources = new ResourceRequirements { Requests = Amounts(("cpu", cpu)) } };

    private static Dictionary<string, Quantity> Amounts(params (string Name, string Amount)[] amounts) =>
        amounts.ToDictionary(a => a.Name, a => new Quantity(a.Amount));

    private static Dictionary<string, Quantity> Named(params (string Name, string? Amount)[] amounts) =>
        amounts.Where(a => a.Amount is not null).ToDictionary(a => a.Name, a => new Quantity(a.Amount!));
}
