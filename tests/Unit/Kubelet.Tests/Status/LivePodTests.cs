using System.Text;
using MiniKube.Machinery.Api.Records;
using static MiniKube.Kubelet.Tests.Samples;
using static MiniKube.Kubelet.Tests.Status.EndedPodTests;

namespace MiniKube.Kubelet.Tests.Status;

/// <summary>The statuses of pods that start or run, with the values of Kubernetes 1.36.</summary>
public sealed class LivePodTests
{
    private static readonly Container Main = Container("main");
    private static readonly Container Side = Sidecar("side");

    [Fact]
    public void Statuses_are_sorted_by_name_and_messages_follow_the_spec()
    {
        var pod = Pod(Container("web"), Container("agent")).With(s => s with { InitContainers = [Side, Container("init")] });

        var status = PodStatusBuilder.Build(Inputs(pod, State()));

        Assert.Equal(["side", "init", "agent", "web"], status.InitContainerStatuses!.Concat(status.ContainerStatuses!).Select(s => s.Name));
        Assert.Equal("containers with unready status: [side web agent]", status.Conditions!.Single(c => c.Type == "Ready").Message);
    }

    [Fact]
    public void The_phase_matches_each_status_with_its_own_container()
    {
        var (web, agent) = (Container("web") with { RestartPolicy = "OnFailure" }, Container("agent"));
        var pod = Pod(web, agent).With(s => s with { RestartPolicy = "Never" });

        Assert.Equal("Running", PodStatusBuilder.Build(Inputs(pod, State(Exited(web, 1), Exited(agent, 0)))).Phase);
    }

    [Fact]
    public void A_pod_stays_initialized_and_a_sidecar_that_has_exited_with_zero_shows_no_back_off()
    {
        var pod = Pod(Main).With(s => s with { InitContainers = [Side] });
        var inputs = Inputs(pod, State(Exited(Side, 0))) with { Previous = PodStatusBuilder.Build(Inputs(pod, State(Running(Side)))) };
        inputs.Waiting.Set("side", "CrashLoopBackOff", "back-off 10s");

        var status = PodStatusBuilder.Build(inputs);

        Assert.Equal(("True", "0 Completed, PodInitializing"), (Condition(status, "Initialized"), States(status)));
    }

    [Fact]
    public void In_a_new_sandbox_an_init_container_keeps_its_end_until_it_runs_again()
    {
        var init = Container("init");
        var pod = Pod(Main).With(s => s with { InitContainers = [init] });
        var before = PodStatusBuilder.Build(Inputs(pod, State(Exited(init, 0), Running(Main))));
        var lost = Exited(Main, 137) with { SandboxId = "s-0" };

        var between = PodStatusBuilder.Build(Inputs(pod, State(lost)) with { Previous = before });
        var again = PodStatusBuilder.Build(Inputs(pod, State(lost, Running(init))) with { Previous = between });

        Assert.Equal("0 Completed, 137 Error", States(between));
        Assert.Equal(("Pending", "Completed"), (again.Phase, again.InitContainerStatuses![0].LastState!.Terminated!.Reason));
    }

    [Fact]
    public void A_pod_that_can_restart_all_containers_always_has_the_condition()
    {
        var rule = new ContainerRestartRule { Action = "RestartAllContainers", ExitCodes = new() { Operator = "In", Values = [88] } };
        var main = Main with { RestartPolicy = "Never", RestartPolicyRules = [rule] };

        Assert.Equal("False", Condition(PodStatusBuilder.Build(Inputs(Pod(main), State())), "AllContainersRestarting"));
        Assert.Equal("False PodCompleted",
            Condition(PodStatusBuilder.Build(Inputs(Pod(main), State(Exited(main, 0)))), "AllContainersRestarting"));
    }

    [Fact]
    public void A_pod_on_the_network_of_its_node_has_its_address_from_the_start() => Assert.Equal("10.89.0.11",
        PodStatusBuilder.Build(Inputs(Pod(Main).With(s => s with { HostNetwork = true }), PodRuntimeState.Empty)).PodIP);

    [Fact]
    public void The_pod_shows_the_sums_of_its_resources_and_a_container_shows_its_own_once_it_exists()
    {
        var amounts = new Dictionary<string, Quantity> { ["memory"] = new("1Mi") };
        var sized = Main with { Resources = new() { Requests = amounts, Limits = amounts } };
        var pod = Pod(sized, Container("other"));
        pod = pod with { Metadata = pod.Metadata! with { Generation = 2 } };

        var pending = PodStatusBuilder.Build(Inputs(pod, State()));
        var running = PodStatusBuilder.Build(Inputs(pod, State(Running(sized), Running(Container("other")))));

        Assert.Equal((null, null), (pending.ContainerStatuses![0].Resources, pending.ContainerStatuses[0].AllocatedResources));
        Assert.Equal(amounts, running.ContainerStatuses![0].AllocatedResources);
        Assert.Equal(new ResourceRequirements(), running.ContainerStatuses[1].Resources);
        Assert.Equal(amounts, pending.Resources!.Limits);
        Assert.Equal("""{"requests":{"memory":"1Mi"}}""", Encoding.UTF8.GetString(ApiJson.Serialize(running.Resources!)));
        var patch = Encoding.UTF8.GetString(StatusPatch.Between(pod with { Status = pending }, running)!);
        Assert.Contains("""{"requests":{"memory":"1Mi"},"$patch":"replace"}""", patch);
        Assert.False(PodResize.IsResized(pod, PodResize.AsReported(pod with { Status = running })));
    }

    [Fact]
    public void The_overhead_in_the_status_is_not_counted_twice()
    {
        var amounts = new Dictionary<string, Quantity> { ["cpu"] = new("1") };
        var pod = Pod(Main with { Resources = new() { Requests = amounts } }).With(s => s with { Overhead = amounts });
        pod = pod with { Metadata = pod.Metadata! with { Generation = 2 }, Status = PodStatusBuilder.Build(Inputs(pod, State())) };

        Assert.Equal(2, PodResources.Requests(pod)["cpu"].Value);
    }
}
