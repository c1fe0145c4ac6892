using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Objects;

/// <summary>An object of a manifest. It is kept as text, so that many clusters can use it at once.</summary>
/// <param name="Source">What messages call its file.</param>
internal sealed record Manifest(string Source, string Kind, string Name, string Text)
{
    public static Manifest Of(string source, JsonNode item) =>
        new(source, item.Text("kind"), item.Text("metadata", "name"), Json.Write(item));

    /// <summary>The same refusal, with the file and the object in its message.</summary>
    public TestClusterException Refused(TestClusterException e) =>
        new($"{Source} ({this}): {e.Message}", e) { StatusCode = e.StatusCode, Reason = e.Reason };

    public override string ToString() => $"{Kind} {Name}".TrimEnd();
}

/// <summary>Divides the manifests of an operator by when they can be installed.</summary>
/// <param name="First">What needs no operator, with the namespaces that the manifests use and do not define.</param>
/// <param name="Webhooks">They would refuse the rest, and the operator's own pod.</param>
/// <param name="Deferred">Custom resources that the running operator must convert or give defaults.</param>
/// <param name="Hooks">The hooks of Helm that are left out: those of other events than an install, and those that run a container.</param>
internal sealed record InstallPlan(IReadOnlyList<Manifest> First, IReadOnlyList<Manifest> Webhooks, IReadOnlyList<Manifest> Deferred,
    IReadOnlyList<Manifest> Hooks)
{
    private const string Mutating = "MutatingWebhookConfiguration";

    /// <summary>A line break in Base64. A definition that has it is not served until an authority is injected.</summary>
    private const string PlaceholderBundle = "Cg==";

    public bool HasWorkload => Workloads > 0;

    public int Workloads => First.Count(item => item.Kind is "Deployment" or "StatefulSet" or "DaemonSet" or "Pod");

    /// <param name="manifests">In the order of <see cref="TestCluster.SortAsync"/>, which is kept.</param>
    /// <param name="namespaceName">That of the objects that name none.</param>
    public static InstallPlan For(IReadOnlyList<Manifest> manifests, string? namespaceName)
    {
        var parsed = manifests.Select(manifest => (Manifest: manifest, Item: Json.Parse(manifest.Text))).ToList();
        List<JsonNode> installed = [.. parsed.Select(pair => pair.Item).Where(item => !IsSkippedHook(item))];
        List<Manifest> first = [.. MissingNamespaces(installed, namespaceName)], webhooks = [], deferred = [], hooks = [];
        foreach (var (manifest, item) in parsed)
        {
            var part = IsSkippedHook(item) ? hooks
                : manifest.Kind is Mutating or "ValidatingWebhookConfiguration" ? webhooks
                : NeedsOperator(item, installed) ? deferred
                : first;
            part.Add(manifest);
        }

        return new(first, webhooks, deferred, hooks);
    }

    private static bool IsSkippedHook(JsonNode item) => item.Text("metadata", "annotations", "helm.sh/hook") is { Length: > 0 } events
        && (item.Text("kind") is "Job" or "Pod" || !events.Contains("-install", StringComparison.Ordinal));

    private static IEnumerable<Manifest> MissingNamespaces(List<JsonNode> all, string? namespaceName) => all
        .Select(item => item.Text("metadata", "namespace")).Prepend(namespaceName ?? "")
        .Except(["", "default", "kube-system", .. OfKind(all, "Namespace").Select(item => item.Text("metadata", "name"))])
        .Select(name => Manifest.Of("the manifests",
            new JsonObject { ["apiVersion"] = "v1", ["kind"] = "Namespace", ["metadata"] = new JsonObject { ["name"] = name } }));

    /// <summary>An operator may read a custom resource as it starts, so one that a webhook only validates does not wait.</summary>
    private static bool NeedsOperator(JsonNode item, List<JsonNode> all)
    {
        if (item.Text("apiVersion").Split('/') is not [var group, var version]) return false;
        var definition = OfKind(all, "CustomResourceDefinition").Select(found => found.At("spec"))
            .FirstOrDefault(spec => spec.Text("group") == group && spec.Text("names", "kind") == item.Text("kind"));
        if (definition is null) return false;
        var isStored = definition.Elements("versions").Any(found => found.Text("name") == version && found.Text("storage") == "true");
        var plural = definition.Text("names", "plural");
        return (definition.Text("conversion", "strategy") == "Webhook" && !isStored)
            || definition.Text("conversion", "webhook", "clientConfig", "caBundle") == PlaceholderBundle
            || OfKind(all, Mutating).SelectMany(configuration => configuration.Elements("webhooks"))
                .Where(webhook => webhook.Text("failurePolicy") != "Ignore").SelectMany(webhook => webhook.Elements("rules"))
                .Any(rule => Has(rule, "apiGroups", group) && Has(rule, "resources", plural) && Has(rule, "operations", "CREATE"));
    }

    private static bool Has(JsonNode rule, string list, string value) =>
        rule.Elements(list).Any(entry => entry.ToString() is var text && (text is "*" or "*/*" || text == value));

    private static IEnumerable<JsonNode> OfKind(List<JsonNode> all, string kind) => all.Where(item => item.Text("kind") == kind);
}
