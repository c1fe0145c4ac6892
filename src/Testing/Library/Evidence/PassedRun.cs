using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Evidence;

/// <summary>What a later search with the same input needs of a run that has passed, so that it need not repeat the run.</summary>
/// <param name="Key">Finds the fault in the plan of that search.</param>
/// <param name="Permissions">Those that it has used and the run without faults has not.</param>
internal sealed partial record PassedRun(string Key, double Seconds, IReadOnlyList<Remark> Remarks, IReadOnlyList<Permission> Permissions)
{
    public static PassedRun Of(string key, Outcome run, Outcome reference) => new(key, Math.Round(run.Duration.TotalSeconds, 3),
        [.. run.Remarks], [.. run.UsedPermissions.Except(reference.UsedPermissions)]);

    /// <returns>Null if the line is damaged, as the last one is after a kill.</returns>
    public static PassedRun? Parse(string line)
    {
        try
        {
            var run = JsonSerializer.Deserialize(line, Lines.Default.PassedRun);
            return run is { Key: not null, Seconds: >= 0 and < int.MaxValue, Remarks: not null, Permissions: not null }
                && run.Permissions.All(use => use?.Resource is not null)
                && run.Remarks.All(remark => remark is { What: not null, Detail: not null, Key: not null }) ? run : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToLine() => JsonSerializer.Serialize(this, Lines.Default.PassedRun);

    public Outcome ToOutcome() => new("", Fired: true, null, null, [], [])
    {
        Duration = TimeSpan.FromSeconds(Seconds),
        Remarks = Remarks,
        UsedPermissions = Permissions,
    };

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(PassedRun))]
    private sealed partial class Lines : JsonSerializerContext;
}
