using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class UnknownScheduler() : Mystery("moving-day", Grade.Medium, "An application from another cluster never starts")
{
    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We moved `{cast.App}` from our old cluster to the namespace `{cast.Namespace}`. It has not started, and we cannot find an error
            anywhere. Other applications start at once.
            """,
        Hints =
        [
            "A pod that fits nowhere gets an event. What does it mean if a pod has none?",
            $"No scheduler has looked at these pods. Read their whole spec: `{cast.Kubectl("get pods -o yaml")}`.",
            "The pods have `schedulerName: binpack`, and no such scheduler runs here. Remove the field from the Deployment.",
        ],
        Cause = """
            The old cluster had a second scheduler, and the manifest still asked for it. Each scheduler takes only the pods with its own
            name, and nothing checks that a name belongs to one. So the pods stayed pending without any event.
            """,
        Investigation = [cast.Kubectl("describe pods | grep -e ^Node: -e ^Events"), cast.Kubectl("get pods -o yaml | grep schedulerName")],
        Repair = [cast.Kubectl($"patch deployment {cast.App} -p ") + """'{"spec":{"template":{"spec":{"schedulerName":null}}}}'"""],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.DeployAsync(App(scene).WithPod(p => p with { SchedulerName = "binpack" }));
        await scene.UntilAsync(async () => (await scene.PodsAsync()).Count == 2);
    }

    public override Task<string?> CheckAsync(Scene scene) => scene.CheckAsync(App(scene),
        guard: found => Reasons.Unless(Workloads.PodOf(found).SchedulerName == "default-scheduler", Reasons.Symptom));

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
