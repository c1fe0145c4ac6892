using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

public sealed class StaleCacheTests
{
    private static readonly LabelSelector Web = new() { MatchLabels = App };
    private static readonly ObjectMeta Meta = new() { Namespace = "default", Name = "web" };

    [Fact]
    public Task A_ReplicaSet_waits_for_its_pods() => WaitsAsync("replicaset", s => s.Status?.Replicas,
        new ReplicaSet { Metadata = Meta, Spec = new() { Replicas = 1, Selector = Web, Template = Template("v1") } });

    [Fact]
    public Task A_StatefulSet_waits_for_its_pods() => WaitsAsync("statefulset", s => s.Status?.Replicas,
        new StatefulSet { Metadata = Meta, Spec = new() { Replicas = 1, Selector = Web, Template = Template("v1") } });

    [Fact]
    public Task A_DaemonSet_waits_for_its_pods() => WaitsAsync("daemonset", s => s.Status?.CurrentNumberScheduled,
        new DaemonSet { Metadata = Meta, Spec = new() { Selector = Web, Template = Template("v1") } });

    [Fact]
    public Task A_Job_waits_for_its_pods() => WaitsAsync("job", j => j.Status?.Ready,
        new Job { Metadata = Meta, Spec = new() { Parallelism = 1, Completions = 1, Selector = Web, Template = Template("v1") } });

    private static async Task WaitsAsync<T>(string controller, Func<T, int?> pods, T owner)
        where T : class, IKubeObject
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(new Node { Metadata = new() { Name = "node-1" } });
        await world.UntilCachedAsync<Node>(_ => true);
        await world.LagAsync("pods");
        await world.CreateAsync(owner);
        await world.Api.UntilAsync(() => world.Pods.Count > 0, "a pod");
        await world.PatchAsync(owner, """{"metadata":{"annotations":{"a":"b"}}}""");

        await world.UntilSeriesAsync($"{controller}_controller_stale_sync_skips_total{{group=\"\",resource=\"pods\"}}");
        world.Api.Lagging = null;

        await world.UntilCachedAsync<T>(o => pods(o) == 1);
        Assert.Single(world.Api.Writes, write => write.Contains("POST /api/v1/namespaces/default/pods ", StringComparison.Ordinal));
    }
}
