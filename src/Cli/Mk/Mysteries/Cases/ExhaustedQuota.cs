using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class ExhaustedQuota() : Mystery("big-sale", Grade.Easy, "Half of the replicas are missing")
{
    private const int MaxMilliCpu = 500;

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We want four replicas of `{cast.App}` in the namespace `{cast.Namespace}` for the sale, but there are only two, and no pod
            shows an error. Whatever you do, it must not cost us more than was agreed.
            """,
        Hints =
        [
            "The missing pods are not pending: they do not exist. Who should create them?",
            $"See `{cast.Kubectl("describe replicasets")}`, and compare what a pod requests with `{cast.Kubectl("top pods")}`.",
            $"The quota allows {MaxMilliCpu}m of CPU, and each pod requests 200m, although 20m is plenty. Lower the request.",
        ],
        Cause = """
            The CPU request was far too high, so two pods used up the team's ResourceQuota. A quota refuses pods when they are
            created, so the error went to the ReplicaSet controller, and not to whoever applied the Deployment.
            """,
        Investigation = [cast.Kubectl("get events --field-selector reason=FailedCreate"), cast.Kubectl("describe resourcequota")],
        Repair = [cast.Kubectl($"set resources deployment {cast.App} --requests=cpu=20m")],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.CreateAsync<ResourceQuota>("team", $"spec:\n  hard:\n    requests.cpu: {MaxMilliCpu}m");
        await scene.UntilAsync(async () => await scene.FindAsync<ResourceQuota>("team") is { Status.Used.Count: > 0 });
        await scene.DeployAsync(App(scene).WithoutSurge());
        await scene.UntilEventAsync("exceeded quota");
        await scene.UntilAsync(async () => (await scene.PodsAsync()).Count(p => p.IsReady) == 2);
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        Reasons.Unless((await scene.ListAsync<ResourceQuota>()).Any(q => q.Spec is { Scopes: null or [], ScopeSelector: null }
            && q.Spec.Hard?.Any(h => h.Key is "requests.cpu" or "cpu" && h.Value.MilliValue <= MaxMilliCpu) == true), Reasons.Weakened)
        ?? await scene.CheckAsync(App(scene),
            guard: found => Reasons.Unless(4 * Workloads.MilliCpu(Workloads.PodOf(found)) <= MaxMilliCpu, Reasons.Symptom));

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 4).WithCpu(200);
}
