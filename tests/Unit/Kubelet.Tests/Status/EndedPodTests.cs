using System.Text;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Status;

/// <summary>The statuses of pods that stop or have ended, with the values of Kubernetes 1.36.</summary>
public sealed class EndedPodTests
{
    private static readonly Container Main = Container("main");
    private static readonly Container First = Container("first");
    private static readonly Container Second = Container("second");
    private static readonly PodFailure Deadline = new(PodFailure.DeadlineExceeded, "too late");

    [Fact]
    public void A_container_that_never_started_ends_with_137()
    {
        var status = End(Deleted(Pod(Main)), State(), State());

        Assert.Equal(("Failed", "137 ContainerStatusUnknown"), (status.Phase, States(status)));
        Assert.Equal("False ContainersNotReady", Condition(status, "Ready"));
        Assert.Equal("The container could not be located when the pod was terminated",
            status.ContainerStatuses![0].State!.Terminated!.Message);
    }

    [Fact]
    public void Containers_whose_turn_had_not_come_keep_waiting()
    {
        var pod = Deleted(Pod(Main).With(s => s with { InitContainers = [First, Second] }));

        Assert.Equal("137 ContainerStatusUnknown, PodInitializing, PodInitializing", States(End(pod, State(), State())));
        var firstDone = State(Exited(First, 0));
        Assert.Equal("0 Completed, PodInitializing, PodInitializing", States(End(pod, firstDone, firstDone)));
        var bothDone = State(Exited(First, 0), Exited(Second, 0));
        Assert.Equal("0 Completed, 0 Completed, 137 ContainerStatusUnknown", States(End(pod, bothDone, bothDone)));
    }

    [Fact]
    public void An_init_container_that_exits_with_zero_on_its_stop_signal_has_not_initialized_the_pod()
    {
        var status = End(Deleted(Pod(Main).With(s => s with { InitContainers = [First] })), State(Running(First)), State(Exited(First, 0)));

        Assert.Equal(("Failed", "0 Completed, PodInitializing"), (status.Phase, States(status)));
    }

    [Theory]
    [InlineData(true, "3 Error")]
    [InlineData(false, "137 ContainerStatusUnknown")]
    public void A_container_in_a_back_off_shows_its_exit_only_if_the_pod_was_deleted(bool isDeleted, string state)
    {
        var pod = isDeleted ? Deleted(Pod(Main)) : Pod(Main);
        var inputs = Inputs(pod, State(Exited(Main, 3))) with { Failure = Deadline, Terminated = true };
        inputs.Waiting.Set("main", "CrashLoopBackOff", "back-off 10s");

        var status = PodStatusBuilder.Build(inputs);
        var afterRestart = PodStatusBuilder.Build(inputs with { Previous = status, Waiting = new() });

        Assert.Equal((state, state), (States(status), States(afterRestart)));
    }

    [Fact]
    public void A_pod_that_the_control_plane_has_failed_does_not_succeed()
    {
        var running = PodStatusBuilder.Build(Inputs(Pod(Main), State(Running(Main))));
        var pod = Pod(Main) with { Status = running with { Phase = "Failed", Reason = "NodeLost" } };

        var status = PodStatusBuilder.Build(Inputs(pod, State(Exited(Main, 0))) with { Previous = running, Terminated = true });

        Assert.Equal(("Failed", "NodeLost"), (status.Phase, status.Reason));
    }

    [Fact]
    public void At_its_deadline_a_pod_is_unready_at_once_and_gets_its_reason_when_it_has_stopped()
    {
        var stopping = PodStatusBuilder.Build(Inputs(Pod(Main), State(Running(Main))) with { Failure = Deadline });
        var stopped = PodStatusBuilder.Build(Inputs(Pod(Main), State(Exited(Main, 0))) with { Failure = Deadline, Previous = stopping });

        Assert.Equal(("Running", null, "False PodFailed"), (stopping.Phase, stopping.Reason, Condition(stopping, "Ready")));
        Assert.Equal(("Failed", "DeadlineExceeded"), (stopped.Phase, stopped.Reason));
    }

    [Theory]
    [InlineData(0, "Running", "False ContainersNotReady")]
    [InlineData(1, "Pending", "False PodFailed")]
    public void A_pod_does_not_end_before_its_sidecar(int initCode, string phase, string ready)
    {
        var pod = Pod(Main).With(s => s with { RestartPolicy = "Never", InitContainers = [Sidecar("side"), First] });
        ContainerRecord[] records = [Running(Sidecar("side")), Exited(First, initCode), Exited(Main, 0)];
        var inputs = Inputs(pod, State(initCode == 0 ? records : records[..2])) with { Previous = new PodStatus { Phase = "Pending" } };

        var status = PodStatusBuilder.Build(inputs);

        Assert.Equal((phase, ready), (status.Phase, Condition(status, "Ready")));
    }

    [Fact]
    public void A_container_that_could_not_be_started_has_the_epoch_as_its_start()
    {
        var status = PodStatusBuilder.Build(Inputs(Pod(Main), State(Exited(Main, 128) with { StartedAt = null })));

        Assert.Equal(new Time(DateTimeOffset.UnixEpoch), status.ContainerStatuses![0].State!.Terminated!.StartedAt);
    }

    [Fact]
    public void The_patch_removes_a_message_that_the_known_status_does_not_show_yet()
    {
        var pod = Pod(Main).With(s => s with { RestartPolicy = "Never" });
        var known = pod with { Status = PodStatusBuilder.Build(Inputs(pod, State(Running(Main)))) };

        var patch = StatusPatch.Between(known, PodStatusBuilder.Build(Inputs(pod, State(Exited(Main, 0)))));

        Assert.Contains("\"message\":null", Encoding.UTF8.GetString(patch!));
    }

    [Fact]
    public void A_refused_pod_has_no_conditions_and_no_address()
    {
        var pod = Pod(Main) with { Status = new() { Conditions = [new PodCondition { Type = "PodScheduled", Status = "True" }] } };

        var status = PodStatusBuilder.Build(Inputs(pod, PodRuntimeState.Empty) with { Failure = new("OutOfcpu", "no"), Terminated = true });

        Assert.Equal((null, null, null), (status.Conditions, status.HostIP, status.ContainerStatuses));
        Assert.Contains("""{"$patch":"delete","type":"PodScheduled"}""", Encoding.UTF8.GetString(StatusPatch.Between(pod, status)!));
    }

    [Fact]
    public void A_refused_pod_keeps_its_status_when_it_is_deleted()
    {
        var inputs = Inputs(Pod(Main), PodRuntimeState.Empty) with { Failure = new("OutOfcpu", "no"), Terminated = true };
        var refused = PodStatusBuilder.Build(inputs);

        var status = PodStatusBuilder.Build(inputs with { Pod = Deleted(inputs.Pod), Previous = refused });

        Assert.Null(StatusPatch.Between(inputs.Pod with { Status = refused }, status));
    }

    [Fact]
    public void The_containers_share_12_KiB_for_their_termination_messages()
    {
        Container[] four = [Container("a"), Container("b"), Container("c"), Container("d")];

        var status = PodStatusBuilder.Build(Inputs(Pod(four), State(Exited(four[0], 1) with { Message = new string('é', 2000) })));

        Assert.Equal(new string('é', 1536), status.ContainerStatuses![0].State!.Terminated!.Message);
    }

    internal static string Condition(PodStatus status, string type) =>
        status.Conditions!.Where(c => c.Type == type).Select(c => $"{c.Status} {c.Reason}".TrimEnd()).Single();

    internal static string States(PodStatus status) => string.Join(", ",
        (status.InitContainerStatuses ?? []).Concat(status.ContainerStatuses!)
            .Select(s => s.State!.Terminated is { } end ? $"{end.ExitCode} {end.Reason}" : s.State.Waiting?.Reason ?? "running"));

    private static Pod Deleted(Pod pod) => pod with { Metadata = pod.Metadata! with { DeletionTimestamp = new Time(Start) } };

    private static PodStatus End(Pod pod, PodRuntimeState before, PodRuntimeState after)
    {
        var last = PodStatusBuilder.Build(Inputs(pod, before));
        var inputs = Inputs(pod, after) with { Previous = last, BeforeEnd = last, Terminated = true };
        var final = PodStatusBuilder.Build(inputs);
        // The worker reports again when it has removed the containers.
        var removed = PodStatusBuilder.Build(inputs with { Previous = final, Runtime = PodRuntimeState.Empty });
        Assert.Null(StatusPatch.Between(pod with { Status = final }, removed));
        return final;
    }
}
