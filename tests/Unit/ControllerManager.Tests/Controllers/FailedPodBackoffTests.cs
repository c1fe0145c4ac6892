using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers;
using MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

public sealed class FailedPodBackoffTests
{
    [Fact]
    public void Only_repeated_failures_of_the_same_owner_wait()
    {
        var backoff = new FailedPodBackoff();
        var (running, failed) = (Pod("db-0", true), Pod("db-1", false) with { Status = new() { Phase = "Failed" } });

        Assert.Equal([0, 1, 3, 7, 15, 31, 47], Enumerable.Range(0, 60).Where(second => Deletes("db", second)));
        var (delete, retryAt) = backoff.Admit("db", [running, failed], Now.AddSeconds(60));
        Assert.Same(running, Assert.Single(delete));
        Assert.Equal(Now.AddSeconds(63), retryAt);
        Assert.True(Deletes("other", 60));
        Assert.Equal([200, 201, 203], Enumerable.Range(200, 5).Where(second => Deletes("db", second)));

        bool Deletes(string owner, int second) => backoff.Admit(owner, [failed], Now.AddSeconds(second)).Delete.Count > 0;
    }

    [Fact]
    public async Task A_daemon_pod_that_fails_again_waits_but_does_not_delay_a_new_node()
    {
        var time = new FakeTimeProvider(Now);
        var options = new ControllerManagerOptions { Process = new() { Controllers = ["daemonset-controller"] } };
        await using var world = new ControllerWorld(options, time: time);
        world.Api.OnWrite = (_, _) => { };
        await world.CreateAsync(new Node { Metadata = new() { Name = "a" } });
        await world.CreateAsync(new DaemonSet
        {
            Metadata = new() { Namespace = "default", Name = "agent" },
            Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });
        var failed = await FailAsync(await PodOnAsync("a"));
        failed = await FailAsync(await PodOnAsync("a", other: failed));

        await world.CreateAsync(new Node { Metadata = new() { Name = "b" } });
        await PodOnAsync("b");
        Assert.Equal(failed, (await PodOnAsync("a")).Uid);

        // The controller may not have set its timer yet.
        var replaced = PodOnAsync("a", other: failed);
        while (await Task.WhenAny(replaced, Task.Delay(10)) != replaced) time.Advance(TimeSpan.FromSeconds(1));
        await replaced;

        async Task<Pod> PodOnAsync(string node, string? other = null)
        {
            Pod? pod = null;
            await world.Api.UntilAsync(
                () => (pod = world.All<Pod>().FirstOrDefault(p => DaemonPods.NodeOf(p) == node && p.Uid != other)) is not null, "a pod");
            return pod!;
        }

        async Task<string> FailAsync(Pod pod)
        {
            var cached = world.UntilCachedAsync<Pod>(p => p.Uid == pod.Uid && p.IsTerminal);
            await world.PatchAsync(pod, """{"status":{"phase":"Failed"}}""", "status");
            await cached;
            return pod.Uid;
        }
    }
}
