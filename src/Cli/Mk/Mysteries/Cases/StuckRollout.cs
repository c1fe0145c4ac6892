using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class StuckRollout() : Mystery("two-prices", Grade.Medium, "Customers see two versions of the shop")
{
    private const string NewImage = "mk-web:2";

    /// <summary>The controller managers are first, so that the rollout stops at once.</summary>
    private static readonly ProcessKind[] Killed = [ProcessKind.ControllerManager, ProcessKind.Scheduler, ProcessKind.ApiServer];

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We released version 2 of `{cast.App}` in the namespace `{cast.Namespace}` at peak time. Now customers get old and new prices
            at random, and our pipeline gets no answer when it tries to finish or roll back. We need one version, whichever it is.
            """,
        Hints =
        [
            $"A rollout is the work of several processes. If kubectl does not help, `mk ssh {cast.Node} -- crictl ps` still does.",
            "Who answers kubectl, who replaces old pods, and who places new ones? Look for each of them in `mk status`.",
            "All API servers, controller managers and schedulers are down. Start every one with `mk start NAME`.",
        ],
        Cause = """
            The control plane died when three of five pods had been replaced. The nodes kept both versions running, and the Service sent
            customers to both. The state of a rollout is in the store, so it continues by itself when the controllers are back. Two
            consecutive versions must be able to run side by side for longer than planned.
            """,
        Investigation = [$"mk ssh {cast.Node} -- crictl ps", "mk status | grep -E 'apiserver|scheduler|controller'"],
        Repair = ["mk start " + string.Join(' ', cast.ControlPlane)],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.ServeAsync(App(scene));
        // The rollout waits after each pod, so that it cannot end before the control plane is dead.
        await scene.ChangeAsync<Deployment>(scene.Cast.Namespace, scene.Cast.App,
            app => (app with { Spec = app.Spec! with { MinReadySeconds = 3 } }).WithContainer(c => c with { Image = NewImage }));
        await scene.UntilAsync(async () => (await scene.PodsAsync()).Count(p => p.IsReady && p.Spec!.Containers![0].Image == NewImage) > 2);
        foreach (var process in scene.Processes(Killed)) process.Kill();
        await scene.UntilAsync(async () => await scene.CheckWriteAsync() is not null);
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        await scene.CheckServiceAsync(App(scene)) ?? await scene.CheckProcessesAsync(Killed);

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 5);
}
