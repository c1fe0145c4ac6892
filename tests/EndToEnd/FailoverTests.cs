using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>One process of the control plane is killed: kubectl still works, and a new deployment is rolled out.</summary>
[Collection(ClusterCollection.Name)]
public sealed class FailoverTests(LocalClusterFixture cluster)
{
    /// <summary>A rollout needs a scheduler and a controller manager, so their Leases can expire at the same time.</summary>
    [Theory]
    [InlineData(ProcessKind.Store)]
    [InlineData(ProcessKind.Scheduler, ProcessKind.ControllerManager)]
    public async Task Leader_is_killed(params ProcessKind[] kinds)
    {
        await cluster.EnsureHealthyAsync();
        var leaders = await Task.WhenAll(kinds.Select(cluster.LeaderAsync));
        (await cluster.MkAsync($"kill {string.Join(' ', leaders)}")).MustSucceed();
        await cluster.RollOutSomethingNewAsync($"after-{kinds[0]}".ToLowerInvariant());
        Assert.Empty(leaders.Intersect(await Task.WhenAll(kinds.Select(cluster.LeaderAsync))));
        await cluster.StartAgainAsync(string.Join(' ', leaders));
    }

    [Fact]
    public async Task Api_server_is_killed()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.MkAsync("kill apiserver-1")).MustSucceed();
        (await cluster.KubectlAsync("get nodes")).MustSucceed();
        await cluster.RollOutSomethingNewAsync("after-apiserver");
        await cluster.StartAgainAsync("apiserver-1");
    }

    /// <summary><see cref="MachinesTests"/> has what the cluster does about a dead node.</summary>
    [Fact]
    public async Task A_killed_node_is_reported_and_serves_again_when_it_is_started()
    {
        await cluster.ExampleAsync();
        (await cluster.MkAsync("kill node-2")).MustSucceed();
        (await cluster.MkAsync("status")).MustFail().MustSay("node-2");
        (await cluster.MkAsync("start node-2")).MustSucceed();
        await cluster.AnswersAsync("version 1");
    }

    /// <summary>The process is killed from outside, as the kernel does when memory runs out.</summary>
    [Theory]
    [InlineData("scheduler-1")]
    [InlineData("containerd-node-2")]
    public async Task What_dies_by_itself_is_started_again(string process)
    {
        await cluster.EnsureHealthyAsync();
        Assert.True(LocalClusterFixture.Cluster.Process(process).Send(Signal.Kill));
        await Shell.UntilAsync($"{process} runs again", async () =>
        {
            var status = await cluster.MkAsync("status");
            var line = status.Output.Split('\n').FirstOrDefault(l => l.StartsWith(process, StringComparison.Ordinal)) ?? "";
            return (status.ExitCode == 0 && line.Contains("restarted after: killed by SIGKILL", StringComparison.Ordinal),
                status.Output + status.Error);
        });
    }

    /// <summary>The drill itself judges whether writes were lost, watches missed anything, or pods were restarted.</summary>
    [Fact]
    public async Task A_drill_passes_and_is_reported()
    {
        await cluster.EnsureHealthyAsync();
        var folder = Directory.CreateTempSubdirectory("mk-drill-").FullName;
        (await cluster.MkAsync($"drill run store-cut --report {folder}")).MustSucceed().MustSay("✓ Passed");
        Assert.Contains("store-cut", await File.ReadAllTextAsync($"{folder}/drills.html"), StringComparison.Ordinal);
        Directory.Delete(folder, recursive: true);
        await LocalClusterFixture.UntilHealthyAsync();
    }

    [Fact]
    public async Task Status_tells_the_dead_from_the_living()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.MkAsync("kill scheduler-2")).MustSucceed();
        (await cluster.MkAsync("status")).MustFail().MustSay("mk start scheduler-2");
        (await cluster.MkAsync("start scheduler-2")).MustSucceed().MustSay("started");
        (await cluster.MkAsync("pause apiserver-2")).MustSucceed();
        (await cluster.MkAsync("status")).MustFail().MustSay("paused");
        (await cluster.MkAsync("resume apiserver-2")).MustSucceed();
        (await cluster.MkAsync("cut scheduler-1 --from scheduler-2")).MustSucceed();
        (await cluster.MkAsync("status")).MustFail().MustSay("cut off from scheduler-2");
        (await cluster.MkAsync("heal")).MustSucceed().MustSay("scheduler-1 healed");
        await LocalClusterFixture.UntilHealthyAsync();
    }
}
