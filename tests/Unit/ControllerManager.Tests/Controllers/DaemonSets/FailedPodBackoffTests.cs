using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.DaemonSets;

public sealed class FailedPodBackoffTests
{
    [Fact]
    public void The_delay_of_a_node_doubles_up_to_15_minutes()
    {
        var backoff = FailedPodBackoff.None;
        var now = Now;
        var delays = new List<double>();
        for (var i = 0; i < 12; i++)
        {
            Assert.Empty(backoff.At(now));
            backoff = backoff.After(["a"], now);
            var delay = Assert.Single(backoff.At(now)).Value;
            delays.Add(delay.TotalSeconds);
            now += delay;
        }

        Assert.Equal([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 900, 900], delays);
        Assert.Equal(1, backoff.After(["b"], now).At(now)["b"].TotalSeconds);
        Assert.Equal(900, backoff.After(["a"], now.AddMinutes(15)).At(now.AddMinutes(15))["a"].TotalSeconds);
        Assert.Equal(1, backoff.After(["a"], now.AddMinutes(16)).At(now.AddMinutes(16))["a"].TotalSeconds);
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
        await world.UntilCachedAsync<DaemonSet>(s => s.Status?.ObservedGeneration == 1);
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
