using System.Text.Json.Nodes;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Api.Records;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Reads what the objects of the journal's writes once were.</summary>
internal sealed class OldRevisions(StorageParts storage)
{
    /// <summary>The types of the conditions that are false and were true, such as Progressing. They record a phase that is over.</summary>
    public async Task<List<string>> EndedPhasesAsync(SourceObject source, IEnumerable<JournalEntry> writes,
        CancellationToken cancellationToken)
    {
        var (open, ended) = (Conditions(source, "False").ToHashSet(), new List<string>());
        foreach (var write in writes.TakeWhile(_ => open.Count > 0))
        {
            if (write.Changed && (write.Resource, write.Namespace, write.Name) == (source.Resource, source.Namespace, source.Name))
                ended.AddRange(Conditions(await ReadAsync(write, write.Revision, cancellationToken), "True").Where(open.Remove));
        }

        return ended;
    }

    public async Task<SourceObject?> ReadAsync(JournalEntry write, long? revision, CancellationToken cancellationToken)
    {
        if (revision is null || storage.Served.Current.All.FirstOrDefault(r => r.QualifiedResource == write.Resource) is not { } resource)
            return null;
        try
        {
            var key = storage.Keys.Key(resource, resource.Namespaced ? write.Namespace : "", write.Name);
            return (await storage.Client.GetAsync(key, revision.Value, cancellationToken)).Value is { } stored
                && JsonNode.Parse(storage.Encryption.Decrypt(resource, stored).Value.Span, documentOptions: ApiJson.ReadingDocuments)
                    is JsonObject document
                ? new(write.Resource, resource.IsCustom, write.Namespace, write.Name, document)
                : null;
        }
        catch (RpcException)
        {
            // The revision has been compacted.
            return null;
        }
    }

    private static IEnumerable<string> Conditions(SourceObject? source, string status) =>
        ((source?.Document["status"] as JsonObject)?["conditions"] as JsonArray ?? []).OfType<JsonObject>()
        .Where(condition => $"{condition["status"]}" == status).Select(condition => $"{condition["type"]}");
}
