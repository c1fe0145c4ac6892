using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The node is full of requests. A full disk or memory would make the kubelet evict the user's pods.</summary>
internal sealed class FullNode() : Mystery("quiet-afternoon", Grade.Easy, "An application does not start on an idle cluster")
{
    private const int NeededMilliCpu = 250;
    private const string Neighbor = "reports";

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            `{cast.App}` in the namespace `{cast.Namespace}` does not start, although the cluster is nearly idle. The vendor supports only
            this exact manifest, so we cannot change it. Everything else has to keep running too.
            """,
        Hints =
        [
            "A pod that waits usually says why. Describe it.",
            $"The scheduler counts what pods request, not what they use. See `kubectl describe node {cast.Node}`.",
            $"`{Neighbor}` in `{cast.Staging}` requests nearly all CPUs of the node, and uses none. Lower its request.",
        ],
        Cause = $"""
            The CPU request of `{Neighbor}` was raised for a load test, and never lowered. The scheduler adds up requests, so {cast.Node}
            was full while it did nothing, and `{cast.App}` may run only there.
            """,
        Investigation = [cast.Kubectl("get events"), $"kubectl describe node {cast.Node} | grep -A 20 Non-terminated"],
        Repair = [$"kubectl -n {cast.Staging} set resources deployment {Neighbor} --requests=cpu=20m"],
    };

    public override IEnumerable<Node> Victims(IReadOnlyList<Node> nodes, ILookup<string?, Pod> pods) =>
        nodes.Where(n => FreeMilliCpu(n, pods[n.Name]) >= 2 * NeededMilliCpu);

    public override async Task BreakAsync(Scene scene)
    {
        var pods = (await scene.Client.Resource<Pod>().ListAsync(null, null, scene.CancellationToken)).Items;
        var free = FreeMilliCpu(await scene.NodeAsync(), pods.Where(p => p.Spec?.NodeName == scene.Cast.Node));
        var neighbor = Workloads.Web(Neighbor, 1).On(scene.Cast.Node).WithCpu(free - 50);
        await scene.CreateNamespaceAsync(scene.Cast.Staging);
        await scene.DeployAsync(neighbor.WithoutSurge(), scene.Cast.Staging);
        await scene.UntilRolledOutAsync(neighbor, scene.Cast.Staging);
        await scene.DeployAsync(App(scene));
        await scene.UntilAsync(async () => (await scene.ListAsync<Event>()).Any(e => e.Reason == "FailedScheduling"));
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        await scene.CheckAsync(App(scene),
            guard: found => Reasons.Unless(Workloads.MilliCpu(Workloads.PodOf(found)) >= NeededMilliCpu, Reasons.Removed))
        ?? await scene.CheckAsync(Workloads.Web(Neighbor, 1), scene.Cast.Staging);

    private static long FreeMilliCpu(Node? node, IEnumerable<Pod> pods) =>
        (node?.Status?.Allocatable?["cpu"].MilliValue ?? 0) - pods.Where(p => p.IsActive).Sum(p => Workloads.MilliCpu(p.Spec));

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 1).On(scene.Cast.Node).WithCpu(NeededMilliCpu);
}
