using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The taint has the effect NoSchedule, so it evicts nothing.</summary>
internal sealed class ForgottenTaint() : Mystery("blind-spot", Grade.Easy, "Some logs never arrive")
{
    private const string Collector = "log-collector";

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We installed `{Collector}` in the namespace `{cast.Namespace}` to get the logs of every worker. It says that all its pods are
            ready, but some logs never arrive.
            """,
        Hints =
        [
            "How many pods should there be, and where do they run?",
            $"What sets one worker apart from the others? See `kubectl describe node {cast.Node}`.",
            $"{cast.Node} still has the taint `{Key(cast)}`, although its maintenance is over. Remove the taint.",
        ],
        Cause = $"""
            {cast.Node} was tainted for maintenance, and nobody removed the taint. The node stayed Ready and kept its pods, but got no new
            ones. A DaemonSet does not count nodes whose taints it does not tolerate, so it looked complete. A toleration would help only
            this one workload.
            """,
        Investigation =
            [cast.Kubectl("get daemonsets,pods -o wide"), "kubectl get nodes -o custom-columns=NAME:.metadata.name,TAINTS:.spec.taints"],
        Repair = [$"kubectl taint node {cast.Node} {Key(cast)}-"],
    };

    public override IEnumerable<Node> Victims(IReadOnlyList<Node> nodes, ILookup<string?, Pod> pods) => nodes.Count > 1 ? nodes : [];

    public override async Task BreakAsync(Scene scene)
    {
        await ChangeTaintsAsync(scene, taints => taints.Append(new Taint { Key = Key(scene.Cast), Effect = "NoSchedule" }));
        var app = Workloads.Web(Collector, 1).WithPod(p => p with { PriorityClassName = scene.Cast.Namespace });
        await scene.CreateAsync(new DaemonSet
        {
            Metadata = app.Metadata! with { Namespace = scene.Cast.Namespace },
            Spec = new() { Selector = app.Spec!.Selector, Template = app.Spec.Template },
        });
        await scene.UntilAsync(async () => await scene.FindAsync<DaemonSet>(Collector) is { } set && RolloutStatus.Of(set).IsDone);
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        Reasons.Unless(await scene.FindAsync<DaemonSet>(Collector) is not null, Reasons.Removed)
        ?? Reasons.Unless((await scene.ListAsync<Pod>()).Any(p => p.IsReady && p.Spec!.NodeName == scene.Cast.Node
            && p.Metadata!.OwnerReferences is [{ Name: Collector }]), Reasons.Symptom)
        ?? Reasons.Unless((await scene.NodeAsync())?.Spec?.Taints?.Any(t => t.Key == Key(scene.Cast)) != true, Reasons.Cause);

    public override Task RestoreObjectsAsync(Scene scene) => ChangeTaintsAsync(scene, taints => taints);

    private static string Key(Cast cast) => $"example.com/ticket-{cast.Ticket}";

    /// <param name="change">Gets the taints of the node without that of the mystery.</param>
    private static Task ChangeTaintsAsync(Scene scene, Func<IEnumerable<Taint>, IEnumerable<Taint>> change) =>
        scene.ChangeAsync<Node>(null, scene.Cast.Node,
            n => n with { Spec = n.Spec! with { Taints = [.. change((n.Spec.Taints ?? []).Where(t => t.Key != Key(scene.Cast)))] } });
}
