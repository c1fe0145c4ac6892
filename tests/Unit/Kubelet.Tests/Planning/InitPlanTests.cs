using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Planning;

/// <summary>What starts and stops around init containers and failed probes, as in Kubernetes 1.36.</summary>
public sealed class InitPlanTests
{
    private static readonly Container Main = Container("main");
    private static readonly Container Init = Container("init");
    private static readonly Container Side = Sidecar("side");

    [Theory]
    [InlineData(0, "side main")]
    [InlineData(1, "side init")]
    public void A_sidecar_that_is_down_does_not_hold_up_what_follows_a_later_init_container(int code, string starts) =>
        Assert.Equal(starts, Starts(With(Side, Init), Exited(Side, 1), Exited(Init, code)));

    [Fact]
    public void If_all_containers_are_down_they_wait_for_the_last_sidecar()
    {
        Assert.Equal("side", Starts(With(Side), Exited(Side, 1), Exited(Main, 1)));
        Assert.Equal("main", Starts(With(Side), Running(Side), Exited(Main, 1)));
    }

    [Fact]
    public void An_init_container_that_lost_a_process_for_lack_of_memory_has_failed()
    {
        var killed = Exited(Init, 0) with { Reason = ContainerRecord.OomKilled };
        var once = With(Init).With(s => s with { RestartPolicy = "Never" });

        Assert.Equal("init", Starts(With(Init), killed));
        Assert.True(PodPlanner.Plan(once, State(killed), Healthy).IsFinal);
        // An older kubelet may have gone on.
        Assert.True(PodPlanner.Plan(once, State(killed, Running(Main)), Healthy).IsNoOp);
    }

    [Fact]
    public void A_sidecar_is_killed_as_an_init_container()
    {
        var plan = PodPlanner.Plan(With(Side), State(Running(Side), Running(Main)), Sick("side-1"));

        Assert.Equal("Init container side failed liveness probe", Assert.Single(plan.Kill).Message);
    }

    [Fact]
    public void A_failed_probe_ends_the_pod_if_no_other_container_runs_or_restarts()
    {
        var other = Container("other");
        var pod = Pod(Main, other).With(s => s with { RestartPolicy = "Never" });

        var alone = PodPlanner.Plan(pod, State(Running(Main), Exited(other, 0)), Sick("main-1"));
        var beside = PodPlanner.Plan(pod, State(Running(Main), Running(other)), Sick("main-1"));

        Assert.True(alone.IsFinal);
        Assert.Equal((false, "Container main failed liveness probe"), (beside.KillPod, Assert.Single(beside.Kill).Message));
    }

    private static ProbeResults Sick(string id)
    {
        var health = new ProbeResults();
        health.Set(id, ProbeKind.Liveness, ProbeVerdict.Failure);
        return health;
    }

    private static Pod With(params Container[] init) => Pod(Main).With(s => s with { InitContainers = init });

    private static string Starts(Pod pod, params ContainerRecord[] records) =>
        string.Join(' ', PodPlanner.Plan(pod, State(records), Healthy).AllStarts.Select(c => c.Name));
}
