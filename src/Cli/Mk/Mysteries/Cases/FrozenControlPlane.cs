using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class FrozenControlPlane() : Mystery("night-shift", Grade.Medium, "The shop works, but cannot be scaled")
{
    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            Customers are being served, and no alert has fired. But we need more capacity before the morning, and
            `{cast.Kubectl($"scale deployment {cast.App} --replicas=3")}` does not go through.
            """,
        Hints =
        [
            "Is it only this Deployment? Try another change, and read the warnings of `kubectl get` too.",
            $"A write needs a majority of the store. Ask its members, as root: `{Health(cast)}`. `mk status` lists all processes.",
            $"The store has no quorum. Bring back all members that are down: `{Start(cast)}`.",
        ],
        Cause = """
            A majority of the store's members died, so nothing could be written. Pods and Services do not need the control plane to keep
            running, and the API servers answered reads from their caches, so dashboards looked healthy. Only an alert on the store or on
            failing writes notices this in time.
            """,
        Investigation = [cast.Kubectl("get pods"), Health(cast) + " 2>&1 | grep healthy", "mk status | grep store-"],
        Repair = [Start(cast)],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.ServeAsync(App(scene));
        foreach (var member in Majority(scene.Cast)) scene.Cluster.Process(member).Kill();
        await scene.UntilAsync(async () => await scene.CheckWriteAsync() is not null);
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        await scene.CheckWriteAsync() ?? await scene.CheckServiceAsync(App(scene)) ?? await scene.CheckProcessesAsync(ProcessKind.Store);

    private static IEnumerable<string> Majority(Cast cast) => cast.Stores.Take((cast.Stores.Count / 2) + 1).Order(StringComparer.Ordinal);

    private static string Start(Cast cast) => "mk start " + string.Join(' ', Majority(cast));

    private static string Health(Cast cast) => $"source {cast.PathOf("conf/etcdctl.env")}; etcdctl endpoint health";

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
