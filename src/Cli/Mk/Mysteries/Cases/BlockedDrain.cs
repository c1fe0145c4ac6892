using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The drain selects the pods of the mystery by a label, so that it does not evict those of the user.</summary>
internal sealed class BlockedDrain() : Mystery("patch-night", Grade.Medium, "The maintenance of a node never finishes")
{
    private const string Cordoned = "mk.dev/mystery-cordon";

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            Our maintenance script has been retrying this step all night: `{Drain(cast)}`. Please get it through, and make sure that it
            works next time. The shop in the namespace `{cast.Namespace}` must stay open.
            """,
        Hints =
        [
            "Run the step yourself. A drain does not delete pods: it asks for permission to evict them.",
            $"See how many disruptions are allowed, and why: `{cast.Kubectl("get poddisruptionbudgets,deployments")}`.",
            "The budget requires two available pods out of two. Add a replica, or require only one. Then run the step again.",
        ],
        Cause = """
            The Deployment was scaled down from three replicas to two, but its PodDisruptionBudget still required two available pods. That
            allows no eviction, ever. `maxUnavailable: 1` would work with any number of replicas.
            """,
        Investigation = [cast.Kubectl("get pods -o wide"), cast.Kubectl("get poddisruptionbudgets,deployments")],
        Repair = [cast.Kubectl($"scale deployment {cast.App} --replicas=3"), Drain(cast)],
    };

    public override IEnumerable<Node> Victims(IReadOnlyList<Node> nodes, ILookup<string?, Pod> pods) => nodes.Count > 1 ? nodes : [];

    public override async Task BreakAsync(Scene scene)
    {
        await scene.ServeAsync(App(scene));
        await scene.CreateAsync<PodDisruptionBudget>(scene.Cast.App,
            $"spec:\n  minAvailable: 2\n  selector:\n    matchLabels: {{app: {scene.Cast.App}}}");
        await scene.ChangeAsync<Node>(null, scene.Cast.Node, n => n.Spec!.Unschedulable == true ? n : n with
        {
            Metadata = n.Metadata! with { Annotations = new Dictionary<string, string>(n.Annotations) { [Cordoned] = "true" } },
            Spec = n.Spec with { Unschedulable = true },
        });
        await scene.UntilAsync(async () => await IsOnNodeAsync(scene)
            && await scene.FindAsync<PodDisruptionBudget>(scene.Cast.App) is { Status.CurrentHealthy: 2 });
    }

    public override async Task<string?> CheckAsync(Scene scene)
    {
        var budgets = (await scene.ListAsync<PodDisruptionBudget>()).Where(b => b.Status?.ExpectedPods > 0).ToList();
        return await scene.CheckServiceAsync(App(scene))
            ?? Reasons.Unless(budgets.Any(b => b.Status!.DesiredHealthy > 0), Reasons.Weakened)
            ?? Reasons.Unless(!await IsOnNodeAsync(scene), Reasons.Symptom)
            ?? Reasons.Unless(budgets is [{ Status.DisruptionsAllowed: > 0 }], Reasons.Cause);
    }

    /// <summary>The annotation tells the mystery's cordon from one of the user.</summary>
    public override Task RestoreObjectsAsync(Scene scene) =>
        scene.ChangeAsync<Node>(null, scene.Cast.Node, n => !n.Annotations.ContainsKey(Cordoned) ? n : n with
        {
            Metadata = n.Metadata! with { Annotations = n.Annotations.Where(a => a.Key != Cordoned).ToDictionary() },
            Spec = n.Spec! with { Unschedulable = null },
        });

    private static string Drain(Cast cast) => $"kubectl drain {cast.Node} --pod-selector=shop={cast.Namespace} --timeout=2m";

    private static async Task<bool> IsOnNodeAsync(Scene scene) => (await scene.PodsAsync()).Any(p => p.Spec!.NodeName == scene.Cast.Node);

    private static Deployment App(Scene scene)
    {
        var affinity = Workloads.Parse<Affinity>($$"""
            nodeAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
              - weight: 100
                preference:
                  matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [{{scene.Cast.Node}}]}]
            """);
        var app = Workloads.Web(scene.Cast.App, 2).WithPod(p => p with { Affinity = affinity });
        var labels = new Dictionary<string, string> { ["app"] = scene.Cast.App, ["shop"] = scene.Cast.Namespace };
        return app with { Spec = app.Spec! with { Template = app.Spec.Template! with { Metadata = new ObjectMeta { Labels = labels } } } };
    }
}
