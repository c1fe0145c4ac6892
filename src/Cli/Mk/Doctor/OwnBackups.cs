using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>What the records beside the backups in a folder say about this cluster.</summary>
/// <param name="LastProven">When the newest backup that has passed a test restore was taken.</param>
/// <param name="UploadFailure">Why the newest backup is not in the bucket.</param>
internal sealed record OwnBackups(DateTimeOffset? LastProven, string? UploadFailure)
{
    /// <summary>The backups of a cluster that runs beside this one do not count. Those from before a restore do.</summary>
    public static OwnBackups Read(string folder, OtherClusters others)
    {
        var foreign = others.Found.Where(other => other.RanAtSameTime).Select(other => (ulong?)other.Id).ToHashSet();
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.db.json") : [];
        var records = files.Select(ReadRecord).OfType<JsonObject>().ToList();
        records.RemoveAll(record => foreign.Contains((ulong?)record["ClusterId"]));
        var proven = records.Where(record => record["ProvenAt"] is not null && record["Failure"] is null);
        return new OwnBackups(proven.Max(TakenAt), (string?)records.MaxBy(TakenAt)?[nameof(UploadFailure)]);
    }

    private static DateTimeOffset? TakenAt(JsonObject record) => (DateTimeOffset?)record["TakenAt"];

    /// <summary>A damaged record proves nothing.</summary>
    private static JsonNode? ReadRecord(string file)
    {
        try
        {
            return JsonNode.Parse(File.ReadAllText(file));
        }
        catch (Exception e) when (e is JsonException or IOException)
        {
            return null;
        }
    }
}
