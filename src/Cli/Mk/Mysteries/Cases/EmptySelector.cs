using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class EmptySelector() : Mystery("spring-cleaning", Grade.Easy, "Part of the shop is down, but all its pods run")
{
    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            Since we tidied up our manifests this morning, nobody can reach `http://{cast.App}` in the namespace `{cast.Namespace}`.
            The pods are all running, and there is nothing in their logs.
            """,
        Hints =
        [
            "Follow a request: from the name to a Service, and from there to a pod. Does a pod respond if you ask it directly?",
            $"Which pods are behind the Service? See `{cast.Kubectl("get endpointslices")}`.",
            $"The Service selects `app={cast.App}-web`, but the pods have the label `app={cast.App}`. Correct the selector.",
        ],
        Cause = """
            A label was renamed in the Service, but not in the Deployment. A selector that matches nothing is valid, so nothing warned of
            it. The Service had no endpoints, and the nodes refused connections to it.
            """,
        Investigation = [cast.Kubectl($"describe service {cast.App}"), cast.Kubectl("get pods --show-labels")],
        Repair = [cast.Kubectl($"set selector service {cast.App} app={cast.App}")],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.DeployAsync(App(scene));
        await scene.ExposeAsync(scene.Cast.App, selected: scene.Cast.App + "-web");
        await scene.UntilRolledOutAsync(App(scene));
    }

    public override Task<string?> CheckAsync(Scene scene) => scene.CheckServiceAsync(App(scene));

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
