using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Objects;

/// <summary>One object, or those of a resource that have some labels.</summary>
/// <param name="Type">The resource, as the host describes it.</param>
/// <param name="Namespace">Null for all namespaces, and for a resource that has none.</param>
internal sealed record Selection(FoundResource Type, string? Namespace, string? Name = null, string? Labels = null)
{
    public const string AllNamespaces = "*";

    public string Kind => Type.Kind;

    public string CollectionPath =>
        $"{Type.Root}{(Namespace is null ? "" : $"/namespaces/{Escape(Namespace)}")}/{Type.Plural}";

    public string ObjectPath => $"{CollectionPath}/{Escape(Name!)}";

    /// <summary>Ends with a parameter, so that more can be appended.</summary>
    public string ListPath => Name is null
        ? $"{CollectionPath}?labelSelector={Uri.EscapeDataString(Labels ?? "")}"
        : $"{CollectionPath}?fieldSelector={Uri.EscapeDataString($"metadata.name={EscapeField(Name)}")}";

    /// <param name="name">As for kubectl: <c>deployment/web</c>, <c>deploy/web</c> or <c>deployments.v1.apps/web</c>.</param>
    public static async Task<Selection> OfObjectAsync(ApiConnection api, string name, string? namespaceName,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name.Split('/') is not [{ Length: > 0 } type, { Length: > 0 } own])
            throw new ArgumentException($"\"{name}\" must have the form TYPE/NAME, such as deployment/web.", nameof(name));
        if (namespaceName == AllNamespaces)
            throw new ArgumentException("An object cannot be found by name across all namespaces.", nameof(namespaceName));
        return await OfTypeAsync(api, type, namespaceName, null, cancellationToken).ConfigureAwait(false) with { Name = own };
    }

    public static async Task<Selection> OfTypeAsync(ApiConnection api, string type, string? namespaceName, string? labels,
        CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(type);
        var found = await FindAsync(api, $"name={Uri.EscapeDataString(type)}", namespaceName, cancellationToken).ConfigureAwait(false);
        return found with { Labels = labels };
    }

    /// <param name="namespaceName">For an object that does not name its namespace.</param>
    public static async Task<Selection> OfManifestAsync(ApiConnection api, JsonNode manifest, string? namespaceName,
        CancellationToken cancellationToken)
    {
        var query = $"apiVersion={Uri.EscapeDataString(manifest.Text("apiVersion"))}&kind={Uri.EscapeDataString(manifest.Text("kind"))}";
        if (manifest.Text("metadata", "namespace") is { Length: > 0 } own) namespaceName = own;
        var found = await FindAsync(api, query, namespaceName, cancellationToken).ConfigureAwait(false);
        return manifest.Text("metadata", "name") is { Length: > 0 } name ? found with { Name = name } : found;
    }

    /// <summary>The items of a list, each with its kind and without a parent.</summary>
    public List<JsonNode> ItemsOf(JsonNode list)
    {
        List<JsonNode> items = [.. list.Elements("items")];
        (list["items"] as JsonArray)?.Clear();
        foreach (var item in items) (item["apiVersion"], item["kind"]) = (Type.ApiVersion, Kind);
        return items;
    }

    public override string ToString() => (Name is null ? Type.Plural : $"{Kind.ToLowerInvariant()}/{Name}")
        + (string.IsNullOrEmpty(Labels) ? "" : $" with labels {Labels}") + (Namespace is null ? "" : $" in namespace {Namespace}");

    /// <summary>A segment of a path. <c>.</c> and <c>..</c> would lead elsewhere.</summary>
    public static string Escape(string name) => name is "" or "." or ".." || name.Contains('/', StringComparison.Ordinal)
        ? throw new ArgumentException($"\"{name}\" is not a valid name.", nameof(name))
        : Uri.EscapeDataString(name);

    private static bool IsOfNamespace(char c) => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-';

    private static string EscapeField(string value) => string.Concat(value.Select(c => c is '\\' or ',' or '=' ? $"\\{c}" : $"{c}"));

    private static async Task<Selection> FindAsync(ApiConnection api, string query, string? namespaceName,
        CancellationToken cancellationToken)
    {
        if (namespaceName != AllNamespaces && namespaceName?.All(IsOfNamespace) == false)
            throw new ArgumentException($"\"{namespaceName}\" is not a valid name of a namespace.", nameof(namespaceName));
        var type = await api.GetAsync<FoundResource>($"/testing/resources?{query}", cancellationToken).ConfigureAwait(false);
        var isInNamespace = type.Namespaced && namespaceName != AllNamespaces;
        return new Selection(type, !isInNamespace ? null : string.IsNullOrEmpty(namespaceName) ? "default" : namespaceName);
    }
}
