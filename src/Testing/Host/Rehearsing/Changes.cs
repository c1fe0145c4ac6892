using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Testing.Host.Simulation;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Applies the objects of <c>--apply</c> to the copy, through the API.</summary>
internal static class Changes
{
    private const string Strict = "?fieldValidation=Strict", Json = "application/json";

    /// <summary>The copy has no last-applied configuration, from which kubectl would learn what to remove. So a whole manifest, which is
    /// known by its selector, replaces the spec. Any other is merged.</summary>
    /// <exception cref="ClusterException">The API server refuses the object.</exception>
    public static async Task ApplyAsync(KubeClient client, string document, CancellationToken cancellationToken)
    {
        var change = JsonNode.Parse(document)!.AsObject();
        var type = BuiltInResources.ForKind((string)change["apiVersion"]!, (string)change["kind"]!)!;
        var (ns, name) = ((string?)change["metadata"]!["namespace"], (string)change["metadata"]!["name"]!);
        var problem = "";
        try
        {
            var present = await client.Raw.SendAsync(HttpMethod.Get, type.Path(ns, name), default, null, Json, cancellationToken);
            var (method, path, contentType) = present.IsSuccess
                ? (HttpMethod.Patch, type.Path(ns, name), "application/strategic-merge-patch+json")
                : (HttpMethod.Post, type.Path(ns), Json);
            if (!present.IsSuccess) problem = " is not in the copy, and cannot be created";
            if (!present.IsSuccess && type.Kind == "Node") Simulate(change);
            if (change["spec"] is JsonObject spec) Adapt(spec, present.IsSuccess ? JsonNode.Parse(present.Body)!["spec"] : null);
            var body = Encoding.UTF8.GetBytes(change.ToJsonString());
            (await client.Raw.SendAsync(method, path + Strict, body, contentType, Json, cancellationToken)).EnsureSuccess();
        }
        catch (StatusException e)
        {
            throw new ClusterException($"--apply: {type.Kind} {$"{ns}/{name}".TrimStart('/')}{problem}: {e.Message}");
        }
    }

    private static void Adapt(JsonObject spec, JsonNode? present)
    {
        spec.Remove("minReadySeconds");
        if (spec["template"]?["spec"] is JsonObject pod)
        {
            pod.Remove("readinessGates");
            pod.Remove("schedulerName");
        }

        if (present is null || !spec.ContainsKey("selector") || spec.ContainsKey("ports")) return;
        spec["$patch"] = "replace";
        if (!spec.ContainsKey("replicas") && present["replicas"] is { } replicas) spec["replicas"] = replicas.DeepClone();
    }

    /// <summary>A new node offers what its manifest says is allocatable.</summary>
    private static void Simulate(JsonObject node)
    {
        (node["metadata"]!["labels"] ??= new JsonObject())[SimulatorKeys.Pool] = ClusterSimulation.Pool;
        if (node["status"] is not JsonObject status || (status["allocatable"] ?? status["capacity"]) is not { } size)
            throw new ClusterException($"--apply: the new node {node["metadata"]!["name"]} needs status.allocatable");
        node["status"] = new JsonObject { ["capacity"] = size.DeepClone() };
    }
}
