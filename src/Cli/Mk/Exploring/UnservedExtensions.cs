using System.Text.Json.Nodes;
using MiniKube.Testing;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>The webhook configurations and APIServices that other workloads than the local program's would serve. Their pods are
/// simulated, so they would only refuse writes and break discovery.</summary>
internal static class UnservedExtensions
{
    /// <summary>Copies of the cluster repeat the removal.</summary>
    /// <returns>What was removed.</returns>
    public static async Task<IReadOnlyList<Manifest>> RemoveAsync(TestCluster cluster, InstallPlan plan, LocalProgram program,
        CancellationToken cancellationToken)
    {
        List<Manifest> extensions = [.. plan.Webhooks, .. plan.First.Where(item => item.Kind == "APIService")];
        if (plan.Workloads < 2 || extensions.Count == 0) return [];
        var pod = await cluster.OpenPodAsync(program with { Answers = [] }, cancellationToken);
        await pod.DisposeAsync();
        var workload = await cluster.GetAsync(pod.Container.Workload, pod.Container.Namespace, cancellationToken);
        var services = await cluster.ListAsync("services", TestCluster.AllNamespaces, cancellationToken: cancellationToken);
        var unserved = Find(extensions, services, workload);
        foreach (var item in unserved) await cluster.DeleteAsync($"{item.Kind}/{item.Name}", null, cancellationToken);
        return unserved;
    }

    /// <summary>An extension whose Service does not exist stays, because the operator may create that.</summary>
    public static IReadOnlyList<Manifest> Find(IEnumerable<Manifest> extensions, IEnumerable<JsonNode> services, JsonNode workload)
    {
        var foreign = services.Where(service => !Selects(service, workload)).Select(service => NameOf(service["metadata"])).ToHashSet();
        return [.. extensions.Where(item => ServicesOf(Json.Parse(item.Text)).DefaultIfEmpty().Select(NameOf).All(foreign.Contains))];
    }

    private static IEnumerable<JsonNode?> ServicesOf(JsonNode extension) => extension.At("spec", "service") is { } service
        ? [service]
        : extension.Elements("webhooks").Select(webhook => webhook.At("clientConfig", "service"));

    private static string NameOf(JsonNode? service) => $"{service.Text("namespace")}/{service.Text("name")}";

    private static bool Selects(JsonNode service, JsonNode workload) =>
        service.Text("metadata", "namespace") == workload.Text("metadata", "namespace")
        && service.At("spec", "selector") is JsonObject selector
        && selector.All(label => (workload.At("spec", "template") ?? workload).Text("metadata", "labels", label.Key) == label.Value.Text());
}
