using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The webhook applies only to the namespace of the mystery.</summary>
internal sealed class DeadWebhook() : Mystery("empty-shelves", Grade.Medium, "A successful deployment has no pods")
{
    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            The pipeline says that `{cast.App}` was deployed to the namespace `{cast.Namespace}`, but there is not a single pod. It worked
            last week. Since then, we have only uninstalled some tools that we do not want any more.
            """,
        Hints =
        [
            "Go down from the Deployment to what should create the pods, or try to create a pod there yourself.",
            "The API server asks somebody before it accepts a pod. See `kubectl get validatingwebhookconfigurations -o yaml`.",
            $"The server of `{Scanner(cast)}` is gone for good. Delete the configuration, and restart the rollout to skip its back-off.",
        ],
        Cause = """
            An image scanner was uninstalled by deleting its namespace. Its ValidatingWebhookConfiguration belongs to no namespace, so it
            stayed, and with `failurePolicy: Fail` each failed call refused a pod. `Ignore` would only hide the calls, and whoever created
            that namespace again would receive them.
            """,
        Investigation =
        [
            cast.Kubectl("get events --field-selector reason=FailedCreate"), "kubectl get validatingwebhookconfigurations",
            $"kubectl -n {Scanner(cast)} get services,pods",
        ],
        Repair = [$"kubectl delete validatingwebhookconfiguration {Scanner(cast)}", cast.Kubectl($"rollout restart deployment {cast.App}")],
    };

    public override async Task BreakAsync(Scene scene)
    {
        var configuration = Workloads.Parse<ValidatingWebhookConfiguration>($$"""
            webhooks:
            - name: images.example.com
              admissionReviewVersions: [v1]
              sideEffects: None
              failurePolicy: Fail
              clientConfig:
                service: {namespace: {{Scanner(scene.Cast)}}, name: scanner}
              namespaceSelector:
                matchLabels: {kubernetes.io/metadata.name: {{scene.Cast.Namespace}}}
              rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
            """);
        await scene.CreateAsync(configuration with { Metadata = Scene.Owned(Scanner(scene.Cast)) });
        await scene.DeployAsync(App(scene));
        await scene.UntilAsync(async () =>
        {
            // An API server may accept pods before it has seen the configuration.
            await scene.Client.Resource<Pod>().DeleteCollectionAsync(scene.Cast.Namespace, null, null, scene.CancellationToken);
            return await scene.HasEventAsync("failed calling webhook") && await scene.ListAsync<Pod>() is [];
        });
    }

    public override async Task<string?> CheckAsync(Scene scene) => await scene.CheckAsync(App(scene)) ?? Reasons.Unless(
        await scene.Client.Resource<ValidatingWebhookConfiguration>().FindAsync(null, Scanner(scene.Cast), scene.CancellationToken)
            is not { Webhooks.Count: > 0 }, Reasons.Cause);

    private static string Scanner(Cast cast) => cast.Namespace + "-scanner";

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
