using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

internal sealed class StuckFinalizer() : Mystery("nightly-build", Grade.Medium, "A test environment cannot be set up again")
{
    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            Every night, our pipeline throws away its test environment and builds a new one. Today it keeps failing at
            `kubectl create namespace {cast.Staging}`. Please clear the way, and leave nothing of the old one behind.
            """,
        Hints =
        [
            "What state is the old namespace in, and what is it waiting for?",
            $"Read the conditions in `kubectl get namespace {cast.Staging} -o yaml`. `kubectl get all` does not show all kinds.",
            $"The ConfigMap `{cast.App}` has the finalizer `{OwnedObjects.Finalizer}`, whose controller is gone. Remove it there.",
        ],
        Cause = """
            An archiving tool put a finalizer on a ConfigMap. The tool ran in the same namespace, and was deleted before it could remove the
            finalizer. A namespace waits for all its objects. Removing the finalizer of the namespace instead would leave the ConfigMap in
            the store, where it reappears with the next namespace of that name.
            """,
        Investigation = [$"kubectl get namespace {cast.Staging} -o yaml", $"kubectl -n {cast.Staging} get configmaps -o yaml"],
        Repair = [$$$"""kubectl -n {{{cast.Staging}}} patch configmap {{{cast.App}}} --type=merge -p '{"metadata":{"finalizers":null}}'"""],
    };

    public override async Task BreakAsync(Scene scene)
    {
        await scene.CreateNamespaceAsync(scene.Cast.Staging);
        await scene.CreateAsync(new ConfigMap
        {
            Metadata = new() { Name = scene.Cast.App, Namespace = scene.Cast.Staging, Finalizers = [OwnedObjects.Finalizer] },
        });
        await scene.Client.Resource<Namespace>().DeleteAsync(null, scene.Cast.Staging, null, scene.CancellationToken);
        await scene.UntilAsync(async () => (await NamespaceAsync(scene))?.Status?.Conditions
            ?.Any(c => c is { Type: "NamespaceFinalizersRemaining", Status: "True" }) == true);
    }

    public override async Task<string?> CheckAsync(Scene scene) =>
        Reasons.Unless(await NamespaceAsync(scene) is not { IsBeingDeleted: true }, Reasons.Symptom)
        ?? Reasons.Unless(!await IsHeldAsync(scene), Reasons.Cause);

    /// <summary>If the namespace was removed by force, its ConfigMap can be changed only in a new namespace of that name.</summary>
    public override async Task RestoreObjectsAsync(Scene scene)
    {
        if (!await IsHeldAsync(scene)) return;
        if (await NamespaceAsync(scene) is null) await scene.CreateNamespaceAsync(scene.Cast.Staging);
        await scene.ChangeAsync<ConfigMap>(scene.Cast.Staging, scene.Cast.App,
            map => map with { Metadata = map.Metadata! with { Finalizers = null } });
    }

    private static async Task<bool> IsHeldAsync(Scene scene) =>
        (await scene.FindAsync<ConfigMap>(scene.Cast.App, scene.Cast.Staging))?.Metadata?.Finalizers?.Contains(OwnedObjects.Finalizer)
        == true;

    private static Task<Namespace?> NamespaceAsync(Scene scene) =>
        scene.Client.Resource<Namespace>().FindAsync(null, scene.Cast.Staging, scene.CancellationToken);
}
