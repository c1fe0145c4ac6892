using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Evidence;

/// <summary>A Secret of the manifest that the operator has filled with a private key at its start. Making a key takes longer than the
/// rest of a run, so later runs begin with it, as after a restart of the operator.</summary>
/// <param name="Patch">Sets the data.</param>
internal sealed record SavedKey(string Namespace, string Name, string Patch)
{
    /// <param name="writes">Those of the operator's start.</param>
    public static async Task<List<SavedKey>> ReadAsync(TestCluster cluster, IEnumerable<JournalEntry> writes,
        CancellationToken cancellationToken)
    {
        List<SavedKey> keys = [];
        var first = writes.Where(write => write is { Resource: "secrets", Changed: true }).DistinctBy(w => (w.Namespace, w.Name));
        foreach (var write in first.Where(write => write is { Verb: "update" or "patch", Code: 200 }))
        {
            var secret = await cluster.FindAsync($"secrets/{write.Name}", write.Namespace, cancellationToken);
            if (secret.At("data") is JsonObject data && data.Any(item => IsKey(item.Value.Text())))
                keys.Add(new(write.Namespace, write.Name, Json.Write(new JsonObject { ["data"] = data.DeepClone() })));
        }

        return keys;
    }

    public Task WriteAsync(TestCluster cluster, CancellationToken cancellationToken) =>
        cluster.PatchAsync($"secrets/{Name}", Patch, Namespace, cancellationToken: cancellationToken);

    private static bool IsKey(string base64) =>
        Encoding.Latin1.GetString(Convert.FromBase64String(base64)).Contains("PRIVATE KEY-----", StringComparison.Ordinal);
}
