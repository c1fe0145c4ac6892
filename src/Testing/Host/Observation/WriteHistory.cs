using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Reads from the store's old revisions what each write of the journal has changed.</summary>
internal sealed class WriteHistory(StorageParts storage, RequestJournal journal, ClusterState state)
{
    /// <summary>Later writes, as in an endless loop, are listed without their changes.</summary>
    private const int MaxDetailed = 2000;

    private readonly OldRevisions _revisions = new(storage);

    public async Task<History> ReadAsync(StateRequest request, CancellationToken cancellationToken)
    {
        var (objects, writes) = (await state.ObjectsAsync(cancellationToken), journal.Writes());
        var masks = new TextMasks(objects, writes, request.RandomNames.Select(IgnoreRule.Parse));
        var history = new History([], [.. objects.SelectMany(SecretValuesOf)]);
        foreach (var write in writes.Where(write => write.Sequence > request.After && !write.Heartbeat))
        {
            if (request.OnlySecrets && write.Resource != "secrets") continue;
            var revision = history.Items.Count < MaxDetailed || write.Resource == "secrets" ? write.Revision : null;
            var before = await _revisions.ReadAsync(write, revision - 1, cancellationToken);
            var after = await _revisions.ReadAsync(write, revision, cancellationToken);
            history.Secrets.UnionWith(SecretValuesOf(before).Concat(SecretValuesOf(after)));
            var name = masks.Apply($"{write.Namespace}/{write.Name}");
            history.Items.Add(new(write.Sequence, name, after is null ? [] : Changes(before, after, masks)));
        }

        history.Secrets.UnionWith([.. history.Secrets.Select(value => Masked(value, masks))]);
        return history;
    }

    /// <summary>A value as it appears in other objects, where an address in it is masked. A bare mask needs no hiding.</summary>
    private static string Masked(string base64, TextMasks masks)
    {
        var masked = masks.Apply(Encoding.UTF8.GetString(Convert.FromBase64String(base64)));
        return masked.Trim() is ['<', .., '>'] ? base64 : Convert.ToBase64String(Encoding.UTF8.GetBytes(masked));
    }

    private static List<FieldChange> Changes(SourceObject? before, SourceObject after, TextMasks masks)
    {
        var (old, now) = (before is null ? [] : new ObjectFields(before, masks).Read(), new ObjectFields(after, masks).Read());
        return
        [
            .. old.Keys.Union(now.Keys).Order(StringComparer.Ordinal)
                .Select(path => new FieldChange(path, old.GetValueOrDefault(path), now.GetValueOrDefault(path)))
                .Where(change => change.Before != change.After),
        ];
    }

    private static IEnumerable<string> SecretValuesOf(SourceObject? source) =>
        source?.Resource == "secrets" && source.Document["data"] is JsonObject data ? data.Select(item => $"{item.Value}") : [];
}
