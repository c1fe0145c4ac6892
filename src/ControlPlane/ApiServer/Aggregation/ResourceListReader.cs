using System.Text.Json;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Reads the APIResourceList of an aggregated API server into rows of the catalogue. The server is not trusted: what it says is
/// limited in number and form.</summary>
internal static class ResourceListReader
{
    private const int MaxResources = 1000;
    private const int MaxNames = 20;
    private const int MaxTokens = 2_000_000;

    /// <summary>All groups are published in one document, which controllers must be able to read.</summary>
    private const int MaxPublishedBytes = 1024 * 1024;

    /// <exception cref="JsonException">The document is not an APIResourceList, or has more in it than allowed.</exception>
    public static IReadOnlyList<ResourceType> Read(byte[] json, string group, string version)
    {
        // The memory of a parsed document depends on its tokens, not on its length.
        if (json.AsSpan().CountAny(",:["u8) > MaxTokens)
            throw new JsonException($"the response has more than {MaxTokens} values");
        try
        {
            using var document = JsonDocument.Parse(json, ApiJson.ReadingDocuments);
            JsonElement root = document.RootElement;
            if (Text(root, "kind") is not ("APIResourceList" or "") || Text(root, "groupVersion") != $"{group}/{version}")
                throw new JsonException($"the response is not the APIResourceList of {group}/{version}");
            // Metrics adapters have an entry for each metric. Those that are not published here can still be requested.
            ILookup<bool, JsonElement> byListed = Elements(root, "resources").ToLookup(IsListed);
            return byListed[true].Count() <= MaxResources
                ? Rows([.. byListed[true].Concat(byListed[false].Where(HasPlainName)).Take(MaxResources)], group, version)
                : throw new JsonException($"the server has more than {MaxResources} resources");
        }
        catch (InvalidOperationException e)
        {
            throw new JsonException("a member of the APIResourceList has the wrong type", e);
        }
    }

    /// <summary>Subresources are separate entries, named <c>resource/subresource</c>, and may come without their resource.</summary>
    private static List<ResourceType> Rows(JsonElement[] entries, string group, string version)
    {
        if (entries.Sum(e => JsonEncodedText.Encode(e.GetRawText()).EncodedUtf8Bytes.Length) > MaxPublishedBytes)
            throw new JsonException($"the descriptions of the resources have more than {MaxPublishedBytes} bytes");
        ILookup<string, JsonElement> byResource = entries.ToLookup(e => Text(e, "name").Split('/')[0], StringComparer.Ordinal);
        return [.. byResource.Select(r => Row(r.Key, [.. r], group, version))];
    }

    private static ResourceType Row(string name, JsonElement[] entries, string group, string version)
    {
        if (entries.Any(IsListed) && NameRules.Dns1123Subdomain(name) is { } complaint)
            throw new JsonException($"resource name: {complaint}");
        JsonElement own = entries.FirstOrDefault(e => Text(e, "name") == name);
        bool exists = own.ValueKind == JsonValueKind.Object;
        return new ResourceType
        {
            Group = group,
            Version = version,
            Kind = exists ? Text(own, "kind") : "",
            Plural = name,
            Singular = exists ? Text(own, "singularName") : "",
            Namespaced = Flag(exists ? own : entries[0], "namespaced"),
            ShortNames = exists ? Strings(own, "shortNames") : [],
            Categories = exists ? Strings(own, "categories") : [],
            Verbs = exists ? Strings(own, "verbs") : [],
            Subresources = [.. entries.Where(e => Text(e, "name").Length > name.Length).Select(e => Subresource(e, name, group, version))],
        };
    }

    /// <summary>Controllers send requests for such a resource.</summary>
    private static bool IsListed(JsonElement entry) =>
        Elements(entry, "verbs").Any(v => v.GetString() is "list" or "watch" or "deletecollection");

    private static bool HasPlainName(JsonElement entry) => entry.TryGetProperty("name", out JsonElement name)
        && name.GetString() is { Length: > 0 and <= NameRules.SubdomainMax } text && text[0] is not ('.' or '/')
        && text.All(c => char.IsAsciiLetterOrDigit(c) || "-_./:|@*".Contains(c, StringComparison.Ordinal));

    private static SubresourceType Subresource(JsonElement entry, string resource, string group, string version)
    {
        (string ownGroup, string ownVersion) = (Text(entry, "group"), Text(entry, "version"));
        return new SubresourceType(Text(entry, "name")[(resource.Length + 1)..])
        {
            Kind = Text(entry, "kind"),
            ApiVersion = ownVersion.Length == 0 ? $"{group}/{version}" : ownGroup.Length == 0 ? ownVersion : $"{ownGroup}/{ownVersion}",
            Verbs = Strings(entry, "verbs"),
        };
    }

    private static IEnumerable<JsonElement> Elements(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement list) && list.ValueKind == JsonValueKind.Array ? list.EnumerateArray() : [];

    private static string[] Strings(JsonElement parent, string name) =>
        [.. Elements(parent, name).Take(MaxNames).Select(v => Short(v.GetString()))];

    private static bool Flag(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.True;

    private static string Text(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) ? Short(value.GetString()) : "";

    private static string Short(string? text) => text is null or { Length: <= NameRules.SubdomainMax }
        ? text ?? ""
        : throw new JsonException($"a name has more than {NameRules.SubdomainMax} characters");
}
