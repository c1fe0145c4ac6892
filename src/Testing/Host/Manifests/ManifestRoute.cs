using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Manifests;

/// <summary><c>POST /testing/manifests</c> returns the objects in some files, in the order in which to apply them. It applies nothing.
/// </summary>
internal static class ManifestRoute
{
    /// <summary>What other objects need at the moment they are admitted.</summary>
    private static readonly string[] First =
    [
        "Namespace", "CustomResourceDefinition", "ResourceQuota", "LimitRange", "PriorityClass", "RuntimeClass", "StorageClass",
        "IngressClass", "ServiceAccount", "Secret", "ConfigMap", "ClusterRole", "Role", "ClusterRoleBinding", "RoleBinding",
    ];

    /// <summary>What would make the other objects depend on a server that may not run yet.</summary>
    private static readonly string[] Last = ["APIService", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

    public static void AddTo(TestingApi api) => api.Map("POST", "manifests", async (exchange, _) =>
    {
        var request = await api.Json.ReadAsync<ManifestRequest>(exchange.Http);
        return new ItemList<ManifestObject>(request.Files.SelectMany(Read).OrderBy(found => Rank($"{found.Object["kind"]}")).ToList());
    });

    private static int Rank(string kind) =>
        Array.IndexOf(First, kind) is >= 0 and var early ? early : First.Length + 1 + Array.IndexOf(Last, kind);

    private static List<ManifestObject> Read(ManifestText? file)
    {
        if (file is null) throw ApiErrors.BadRequest("a file must not be null");
        var (objects, number) = (new List<ManifestObject>(), 1);
        try
        {
            foreach (var document in ManifestDocuments.Read(file.Text, warning => throw new DecodeException(warning)))
            {
                objects.AddRange(ManifestObjects.Flatten(document).Select(item => new ManifestObject(Source(), Checked(item))));
                number++;
            }

            return objects;
        }
        catch (DecodeException e)
        {
            throw ApiErrors.BadRequest($"{Source()}: {e.Message}", e);
        }

        string Source() => $"{file.Name}, document {number}";
    }

    private static JsonObject Checked(JsonNode? item) =>
        (ManifestObjects.Invalid(item) ?? ManifestObjects.Undecodable(item)) is { } problem ? throw new DecodeException(problem)
        : $"{item!["apiVersion"]}".StartsWith("kustomize.config.k8s.io/", StringComparison.Ordinal)
            ? throw new DecodeException("a kustomization cannot be applied; apply the output of `kubectl kustomize` instead")
        : item.AsObject();
}
