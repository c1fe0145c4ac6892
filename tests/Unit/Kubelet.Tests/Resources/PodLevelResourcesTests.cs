using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Resources;

public sealed class PodLevelResourcesTests
{
    [Theory]
    [InlineData(null, 200_000)]
    [InlineData("0", 200_000)]
    [InlineData("1", 100_000)]
    public void A_container_without_a_limit_gets_that_of_its_pod(string? cpu, long quota)
    {
        var container = Container("main") with { Resources = cpu is null ? null : new ResourceRequirements { Limits = Cpu(cpu) } };
        var resources = CgroupLimits.ForContainer(Limited("2", Pod(container)), container, 1L << 32);
        Assert.Equal((quota, 1L << 30), (resources.CpuQuota, resources.MemoryLimitInBytes));
    }

    [Theory]
    [InlineData("cpu", 1)]
    [InlineData("memory", 0)]
    public async Task Containers_that_inherit_a_limit_are_resized_according_to_their_policy(string restartFor, int restarts)
    {
        var main = Container("main") with
        {
            ResizePolicy = [new ContainerResizePolicy { ResourceName = restartFor, RestartPolicy = "RestartContainer" }],
        };
        var pod = Pod(main, main with { Name = "own", Resources = new ResourceRequirements { Limits = Cpu("1") } });
        pod = pod with { Spec = pod.Spec! with { InitContainers = [main with { Name = "sidecar", RestartPolicy = "Always" }] } };
        await using var world = new WorkerWorld();
        world.Start(Limited("1", pod));
        await world.SeeAsync(s => s.Phase == "Running" && s.ContainerStatuses!.All(c => c.State?.Running is not null));

        world.Worker.Update(new PodTarget(Limited("2", pod)));
        var status = await world.SeeLaterAsync((s, _) => s.Resources!.Limits!["cpu"].Text == "2"
            && s.Conditions!.All(c => c.Type != "PodResizeInProgress")
            && s.ContainerStatuses!.Concat(s.InitContainerStatuses!).All(c => c.State?.Running is not null));

        Assert.Equal([restarts, 0, restarts], status.ContainerStatuses!.Concat(status.InitContainerStatuses!).Select(c => c.RestartCount));
        string[] inPlace = restarts > 0 ? [] : ["resize main 2048 1073741824", "resize sidecar 2048 1073741824"];
        Assert.Equal(inPlace, world.Runtime.Calls.Where(c => c.StartsWith("resize", StringComparison.Ordinal)).Order());
        Assert.Null(status.ContainerStatuses![0].Resources!.Limits);
        Assert.Equal(["cpu"], status.ContainerStatuses[1].Resources!.Limits!.Keys);
    }

    [Fact]
    public async Task An_init_container_does_not_keep_a_limit_that_its_pod_has_given_up()
    {
        var init = Container("init") with
        {
            ResizePolicy = [new ContainerResizePolicy { ResourceName = "cpu", RestartPolicy = "RestartContainer" }],
        };
        var pod = Pod().With(s => s with { InitContainers = [init] });
        await using var world = new WorkerWorld();
        world.Start(Limited("2", pod));
        await world.SeeAsync(s => s.InitContainerStatuses?[0].State?.Running is not null);

        world.Worker.Update(new PodTarget(Limited("1", pod)));
        await world.SeeLaterAsync((s, _) => s.Resources?.Limits?["cpu"].Text == "1");

        Assert.Contains("resize init 1024 1073741824", world.Runtime.Calls);
    }

    [Theory]
    [InlineData("1Gi")]
    [InlineData("2Gi")]
    public async Task The_status_has_the_old_limit_until_a_container_that_must_restart_has_stopped(string memory)
    {
        var pod = Pod(Container("main") with
        {
            ResizePolicy = [new ContainerResizePolicy { ResourceName = "cpu", RestartPolicy = "RestartContainer" }],
        });
        await using var world = new WorkerWorld();
        world.Start(Limited("2", pod));
        await world.SeeAsync(s => s.Phase == "Running");
        var whileStopping = new TaskCompletionSource<PodStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        world.Runtime.Stopping = _ =>
        {
            whileStopping.TrySetResult(world.Latest(pod.Uid)!);
            return null;
        };

        world.Worker.Update(new PodTarget(Limited("1", pod, memory)));
        await world.SeeLaterAsync((s, _) => s.ContainerStatuses![0].RestartCount == 1);

        var limits = (await whileStopping.Task).Resources!.Limits!;
        Assert.Equal(("2", memory), (limits["cpu"].Text, limits["memory"].Text));
        await world.SeeAsync(s => s.Resources!.Limits!["cpu"].Text == "1" && s.Conditions!.All(c => c.Type != "PodResizeInProgress"));
    }

    [Fact]
    public void A_pod_without_requests_of_its_own_is_allocated_those_of_its_containers()
    {
        var container = Container("a") with { Resources = new ResourceRequirements { Requests = Cpu("1") } };
        var status = PodStatusBuilder.Build(Inputs(Pod(container, container with { Name = "b" }), State()));
        Assert.Equal(2000, Amount.Milli(status.AllocatedResources, "cpu"));
    }

    private static Dictionary<string, Quantity> Cpu(string amount) => new() { ["cpu"] = new(amount) };

    private static Pod Limited(string cpu, Pod pod, string memory = "1Gi") => pod with
    {
        Spec = pod.Spec! with
        {
            Resources = new ResourceRequirements { Limits = new Dictionary<string, Quantity>(Cpu(cpu)) { ["memory"] = new(memory) } },
        },
    };
}
