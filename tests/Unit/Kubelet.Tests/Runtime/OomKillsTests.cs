using MiniKube.Node.Kubelet.Stats;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Runtime;

/// <summary>The runtime gives the reason <c>Error</c> for each kill, and systemd has removed the scopes of ended containers.</summary>
public sealed class OomKillsTests : IDisposable
{
    private static readonly Container A = Container("a"), B = Container("b");
    private readonly string _top = Directory.CreateTempSubdirectory("mk-oom-").FullName;
    private readonly OomKills _kills;

    public OomKillsTests()
    {
        File.WriteAllText($"{_top}/cgroup.controllers", "memory");
        Count(0, 0);
        _kills = new OomKills(id => new KernelCounters(_top).OomCountsOf("/pod", id));
    }

    public void Dispose() => Directory.Delete(_top, recursive: true);

    [Theory]
    [InlineData(1)]
    [InlineData(0)] // before Linux 5.17
    public void A_kill_that_only_the_cgroup_of_the_pod_has_counted_is_found_once(int containers)
    {
        Assert.Empty(Victims(Running(A)));
        Count(2, containers);
        Assert.Equal(["a-x0"], Victims(Killed(A)));
        Assert.Equal(["a-x0"], Victims(Killed(A, restarts: 1), Killed(A)));
    }

    [Fact]
    public void A_container_that_was_killed_for_another_reason_is_not_blamed() => Assert.Empty(Victims(Killed(A)));

    [Fact]
    public void A_kill_in_a_container_that_still_runs_is_not_blamed_on_another()
    {
        Count(1, 0);
        Count(1, 0, Running(B).Id);
        Assert.Empty(Victims(Killed(A), Running(B)));
    }

    [Fact]
    public void The_verdict_waits_for_a_container_whose_end_the_runtime_has_not_reported_yet()
    {
        Count(2, 1);
        Assert.Empty(Victims(Killed(A), Running(B)));
        Assert.Equal(["a-x0"], Victims(Killed(A), Exited(B, 0)));
    }

    [Theory]
    [InlineData(1, "Error", "")]
    [InlineData(1, "OOMKilled", "b-x0")]
    [InlineData(2, "Error", "a-x0 b-x0")]
    public void Containers_that_end_together_are_blamed_only_if_the_kernel_has_killed_all(int containers, string reasonOfB, string victims)
    {
        Count(4, containers);
        Assert.Equal(victims, string.Join(' ', Victims(Killed(A), Killed(B) with { Reason = reasonOfB })));
    }

    [Fact]
    public void A_restarted_kubelet_does_not_blame_the_kills_of_removed_containers_on_a_later_one()
    {
        Count(2, 1);
        Assert.Empty(Victims(Killed(A, restarts: 3)));
        Count(4, 2);
        Assert.Equal(["a-x4"], Victims(Killed(A, restarts: 4), Killed(A, restarts: 3)));
    }

    [Fact]
    public void A_reported_reason_outlives_the_cgroup_and_the_kubelet()
    {
        var pod = Pod(A).With(s => s with { RestartPolicy = "Never" });
        var before = PodStatusBuilder.Build(Inputs(pod, State(Killed(A) with { Reason = "OOMKilled" })));
        var status = PodStatusBuilder.Build(Inputs(pod, State(Killed(A))) with { Previous = before });
        Assert.Equal("OOMKilled", status.ContainerStatuses![0].State!.Terminated!.Reason);
    }

    private static ContainerRecord Killed(Container container, int restarts = 0) =>
        Exited(container, 137, restarts) with { Reason = "Error" };

    private string[] Victims(params ContainerRecord[] containers) =>
        [.. _kills.Mark(containers).Where(c => c.Reason == "OOMKilled").Select(c => c.Id)];

    private void Count(int processes, int containers, string? id = null)
    {
        var folder = Directory.CreateDirectory(id is null ? $"{_top}/pod" : $"{_top}/pod/cri-containerd-{id}.scope");
        File.WriteAllText($"{folder}/memory.events", $"low 0\nhigh 0\nmax 35\noom 1\noom_kill {processes}\noom_group_kill {containers}\n");
    }
}
