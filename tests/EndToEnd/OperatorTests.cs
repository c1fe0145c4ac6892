using System.Text.Json.Serialization;
using k8s;
using k8s.Autorest;
using k8s.LeaderElection;
using k8s.LeaderElection.ResourceLock;
using k8s.Models;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>An operator that is written with the official .NET client, and knows nothing of MiniKube. For each Greeting it keeps a
/// ConfigMap, and reports that in the status.</summary>
[Collection(ClusterCollection.Name)]
public sealed class OperatorTests(LocalClusterFixture cluster)
{
    private const string Group = "operator.example.com";
    private const string Plural = "greetings";

    private const string Definition = $$$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: greetings.operator.example.com}
        spec:
          group: {{{Group}}}
          scope: Namespaced
          names: {plural: {{{Plural}}}, kind: Greeting}
          versions:
          - name: v1
            served: true
            storage: true
            subresources: {status: {}}
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  spec:
                    type: object
                    properties: {text: {type: string, default: hello}}
                  status:
                    type: object
                    properties: {text: {type: string}}
        """;

    [Fact]
    public async Task An_operator_of_the_official_client_leads_watches_and_reconciles()
    {
        await cluster.EnsureHealthyAsync();
        using var client = new Kubernetes(
            await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(new FileInfo(LocalClusterFixture.Paths.AdminKubeconfig)));
        await client.ApiextensionsV1.CreateCustomResourceDefinitionAsync(KubernetesYaml.Deserialize<V1CustomResourceDefinition>(Definition));
        using var stop = new CancellationTokenSource();
        var running = LeadAsync(client, stop.Token);
        const string Greeting = $"{{apiVersion: {Group}/v1, kind: Greeting, metadata: {{name: world}}, spec: {{}}}}";
        await SaysAsync(running, $"echo '---\n{Greeting}' | kubectl apply -f -", "greeting.");

        const string Both = "kubectl get greeting/world configmap/world -o jsonpath='{.items[0].status.text} {.items[1].data.text}'";
        await SaysAsync(running, Both, "hello hello");
        await SaysAsync(running, """kubectl patch greeting world --type merge -p '{"spec":{"text":"moin"}}'""", "patched");
        await SaysAsync(running, Both, "moin moin");
        await SaysAsync(running, "kubectl delete greeting world --ignore-not-found; kubectl get configmap world", "not found");

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        await client.ApiextensionsV1.DeleteCustomResourceDefinitionAsync($"{Plural}.{Group}");
    }

    private Task SaysAsync(Task running, string script, string text) => Shell.UntilAsync($"\"{text}\" from {script}", async () =>
    {
        if (running.IsCompleted) await running;
        var result = await cluster.ShellAsync(script);
        return ((result.Output + result.Error).Contains(text, StringComparison.Ordinal), result.Output + result.Error);
    });

    private static async Task LeadAsync(Kubernetes client, CancellationToken cancellationToken)
    {
        var leads = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var elector = new LeaderElector(new LeaderElectionConfig(new LeaseLock(client, "default", "greeter", "test")));
        elector.OnStartedLeading += () => leads.TrySetResult();
        var holding = elector.RunAndTryToHoldLeadershipForeverAsync(cancellationToken);
        try
        {
            await leads.Task.WaitAsync(cancellationToken);
            while (true) await WatchAsync(client, cancellationToken);
        }
        finally
        {
            if (cancellationToken.IsCancellationRequested) await holding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task WatchAsync(Kubernetes client, CancellationToken cancellationToken)
    {
        using var greetings = new GenericClient(client, Group, "v1", Plural, disposeClient: false);
        try
        {
            await foreach (var (type, greeting) in greetings.WatchAsync<Greeting>(cancel: cancellationToken))
                if (type != WatchEventType.Deleted) await ReconcileAsync(client, greeting, cancellationToken);
        }
        catch (Exception e) when (e is HttpOperationException or IOException or HttpRequestException)
        {
            // The kind is not served yet, or the cluster is busy. The next watch begins with all objects.
            await Task.Delay(100, cancellationToken);
        }
    }

    private static async Task ReconcileAsync(Kubernetes client, Greeting greeting, CancellationToken cancellationToken)
    {
        var (ns, name) = (greeting.Namespace(), greeting.Name());
        var owner = new V1OwnerReference { ApiVersion = greeting.ApiVersion, Kind = greeting.Kind, Name = name, Uid = greeting.Uid() };
        var map = new V1ConfigMap
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new V1ObjectMeta { Name = name, OwnerReferences = [owner] },
            Data = new Dictionary<string, string> { ["text"] = greeting.Spec.Text },
        };
        await client.CoreV1.PatchNamespacedConfigMapAsync(new V1Patch(map, V1Patch.PatchType.ApplyPatch), name, ns,
            fieldManager: "greeter", cancellationToken: cancellationToken);
        await client.CustomObjects.PatchNamespacedCustomObjectStatusAsync(
            new V1Patch(new { status = greeting.Spec }, V1Patch.PatchType.MergePatch), Group, "v1", ns, Plural, name,
            cancellationToken: cancellationToken);
    }

    private sealed record Words([property: JsonPropertyName("text")] string Text);

    private sealed class Greeting : KubernetesObject, IMetadata<V1ObjectMeta>
    {
        [JsonPropertyName("metadata")]
        public V1ObjectMeta Metadata { get; set; } = new();

        [JsonPropertyName("spec")]
        public Words Spec { get; set; } = new("");
    }
}
