using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Turns an object into a table of paths and values, such as <c>spec.containers[web].image</c>. Counters that depend on its
/// history are left out, the order of lists is dropped, and the values of a Secret are replaced by digests.</summary>
internal sealed class ObjectFields(SourceObject source, TextMasks masks, Masking masking = Masking.BetweenRuns)
{
    private const string Claims = "resourceclaims.resource.k8s.io", AllocatedDevice = "status.allocation.devices.results[].";

    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The members by which the items of a list are named, if all have a different one.</summary>
    private static readonly string[] ItemKeys = ["name", "type"];

    private static readonly string[] Counters = ["generation", "resourceVersion", "resource-version"];

    private static readonly string[] SecretPaths =
        ["data.", "metadata.annotations.kubectl.kubernetes.io/last-applied-configuration"];

    public SortedDictionary<string, string> Read() => Flatten("", source.Document);

    /// <summary>A digest of the body of an update or a patch.</summary>
    /// <param name="isOfStatus">Whether only the status counts, or only the rest. Null if both do.</param>
    public static string DigestOf(JsonNode? body, string resource, bool? isOfStatus, Masking masking = Masking.BetweenRuns)
    {
        var fields = new ObjectFields(new(resource, false, "", "", []), TextMasks.General, masking).Flatten("", body)
            .Where(f => isOfStatus is null || body is JsonArray || f.Key.StartsWith("status.", StringComparison.Ordinal) == isOfStatus);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(fields))), 0, 3);
    }

    public static bool IsNodePort(string path) =>
        path.EndsWith(".nodePort", StringComparison.Ordinal) || path.EndsWith(".healthCheckNodePort", StringComparison.Ordinal);

    private SortedDictionary<string, string> Flatten(string path, JsonNode? node)
    {
        var fields = new SortedDictionary<string, string>(StringComparer.Ordinal);
        Add(fields, path, node);
        return fields;
    }

    private void Add(SortedDictionary<string, string> fields, string path, JsonNode? node)
    {
        switch (node)
        {
            case JsonObject members:
                foreach (var (name, value) in members)
                {
                    var child = path.Length == 0 ? name : $"{path}.{masks.Apply(name)}";
                    if (!IsSkipped(child, name) && !IsCounter(name, value)) Add(fields, child, value);
                }

                break;
            case JsonArray { Count: > 0 } items when items.All(item => item is JsonValue):
                fields[path] = $"[{string.Join(", ", items.Select(item => Text(path, item!.AsValue())).Order(StringComparer.Ordinal))}]";
                break;
            case JsonArray items:
                AddItems(fields, path, items);
                break;
            case JsonValue value:
                fields[path] = Text(path, value);
                break;
        }
    }

    private void AddItems(SortedDictionary<string, string> fields, string path, JsonArray items)
    {
        foreach (var key in ItemKeys)
        {
            var names = items.Select(item => (item as JsonObject)?[key] is JsonValue name ? masks.Apply(name.ToString()) : null).ToList();
            if (names.Contains(null) || names.Distinct(StringComparer.Ordinal).Count() < names.Count) continue;
            foreach (var (name, item) in names.Zip(items)) Add(fields, $"{path}[{name}]", item);
            return;
        }

        var sorted = items.Select(item => Flatten(path + "[]", item)).OrderBy(item => string.Concat(item), StringComparer.Ordinal);
        foreach (var (index, item) in sorted.Index())
            foreach (var (below, value) in item) fields[$"{path}[{index}]{below[(path.Length + 2)..]}"] = value;
    }

    private string Text(string path, JsonValue value)
    {
        var isSecret = source.Resource == "secrets"
            && Array.Exists(SecretPaths, secret => path.StartsWith(secret, StringComparison.Ordinal));
        if (masking == Masking.WithinRun) return masks.ApplyWithinRun(isSecret ? Decode(value.ToString()) : value.ToString(), isSecret);
        if (isSecret) return Digest(Decode(value.ToString()));
        if (IsNodePort(path)) return "<port>";
        if (source.Resource == Claims && path == AllocatedDevice + "request")
            value = JsonValue.Create(value.ToString().Split('/')[0]); // without the alternative of a prioritized list
        return value.GetValueKind() == JsonValueKind.String
            ? JsonValue.Create(masks.Apply(value.ToString())).ToJsonString(Readable)
            : masks.Apply(value.ToJsonString());
    }

    private static string Decode(string value)
    {
        var bytes = new byte[value.Length];
        return Convert.TryFromBase64String(value, bytes, out var length) ? Encoding.Latin1.GetString(bytes, 0, length) : value;
    }

    private string Digest(string text) =>
        $"<secret {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(masks.Apply(text))), 0, 3)}>";

    private static bool IsCounter(string member, JsonNode? value) =>
        Array.Exists(Counters, counter => member.EndsWith(counter, StringComparison.OrdinalIgnoreCase))
        && value is JsonValue && value.ToString().All(char.IsAsciiDigit);

    private bool IsSkipped(string path, string member) => path is "apiVersion" or "kind" or "metadata.name" or "metadata.namespace"
            or "metadata.uid" or "metadata.creationTimestamp" or "metadata.managedFields" or "metadata.generateName"
        || member.StartsWith("deployment.kubernetes.io/", StringComparison.Ordinal)
        || (!source.IsCustom && IsSkippedInBuiltIn(path, member));

    private bool IsSkippedInBuiltIn(string path, string member) => source.Resource switch
    {
        "nodes" => path == "status",
        "customresourcedefinitions.apiextensions.k8s.io" => member == "schema",

        // Which devices a pod gets depends on the order in which pods are scheduled. Only their number for each request is compared.
        "pods" when member == "allocatedResourcesStatus" => true,
        Claims => path is "status.devices" or "status.allocation.nodeSelector" or "status.allocation.devices.config"
            || (path.StartsWith(AllocatedDevice, StringComparison.Ordinal) && member is not ("request" or "adminAccess")),
        _ => path.StartsWith("status.", StringComparison.Ordinal)
            && member is "message" or "containerID" or "collisionCount" or "currentRevision" or "updateRevision",
    };
}
