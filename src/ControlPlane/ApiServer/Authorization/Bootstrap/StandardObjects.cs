using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>Reconciles the server's standard objects. Reads only the cache, and writes only what differs.
/// Different objects may be reconciled at the same time.</summary>
/// <remarks>Servers with different flags or versions want different content, and must not keep overwriting each other. So an update
/// records a checksum of the content, which no longer matches after an edit. Such edits are reverted. Content with a matching checksum
/// counts as another server's, whoever wrote it, and is replaced only at startup, or when the wanted content changes.</remarks>
internal sealed class StandardObjects(IObjectReader reader, IObjectWriter writer)
{
    private const string ChecksumAnnotation = "mk.dev/content-checksum";

    /// <summary>The checksum of the content that this server last put in place, by object.</summary>
    private readonly ConcurrentDictionary<(string Resource, string Key), string> _published = [];

    /// <summary>Whether the content of another server is replaced every time, because all servers derive it from the store.</summary>
    public bool AlwaysReplaces { get; init; }

    /// <summary>Leaves an existing object alone if this returns false.</summary>
    public Func<ApiObject, bool> MayUpdate { get; init; } = _ => true;

    /// <summary>Creates the object if it is missing. Otherwise restores its content and its labels; other labels are kept.</summary>
    public async Task KeepAsync(ResourceDescriptor resource, ApiObject wanted, CancellationToken cancellationToken)
    {
        string[] content = [.. resource.Schema.Fields.Select(f => f.Name).Except(["apiVersion", "kind", "metadata", "status"])];
        wanted.Normalize(resource.Schema);
        var (ns, name, checksum) = (wanted.Metadata.Namespace, wanted.Metadata.Name, Checksum(wanted, content));
        var key = (resource.Resource, StoredObject.KeyOf(ns, name));
        bool replaces = AlwaysReplaces || _published.GetValueOrDefault(key) != checksum;
        if (await reader.FindAsync(resource, ns, name, cancellationToken) is not { } cached)
            await StartupWrites.CreateOnceAsync(writer, resource, wanted, cancellationToken);
        else if (Restore(cached.ToObject()))
            await writer.UpdateAsync(null, resource, ns, name, latest => Restore(latest), cancellationToken);
        _published[key] = checksum;

        bool Restore(ApiObject obj)
        {
            if (!MayUpdate(obj))
                return false;
            int changes = obj.Changes;
            foreach (var (label, value) in wanted.Metadata.Labels)
                obj.Metadata.SetLabel(label, value);
            string found = Checksum(obj, content);
            if (found != checksum && (replaces || found != (string?)obj.Document["metadata"]?["annotations"]?[ChecksumAnnotation]))
            {
                JsonObject document = obj.Edit();
                foreach (string member in content)
                {
                    if (wanted.Document[member] is { } value)
                        document[member] = value.DeepClone();
                    else
                        document.Remove(member);
                }
                (document["metadata"]!["annotations"] ??= new JsonObject())[ChecksumAnnotation] = checksum;
                if (resource.Strategy.TracksGeneration) // the server's own updates skip the strategy
                    obj.Metadata.Generation = (obj.Metadata.Generation ?? 0) + 1;
            }
            return obj.Changes != changes;
        }
    }

    private static string Checksum(ApiObject obj, string[] content) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(',', content.Select(member => Canonical(obj.Document[member]))))), 0, 8);

    /// <summary>A text that does not depend on the order of members.</summary>
    private static string Canonical(JsonNode? node) => node switch
    {
        JsonObject members =>
            $"{{{string.Join(',', members.OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => $"{m.Key}:{Canonical(m.Value)}"))}}}",
        JsonArray items => $"[{string.Join(',', items.Select(Canonical))}]",
        _ => node?.ToJsonString() ?? "",
    };
}
