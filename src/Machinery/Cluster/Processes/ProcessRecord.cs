using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>What <c>run/NAME.json</c> records of a started process.</summary>
public sealed record ProcessRecord
{
    public int Pid { get; init; }

    /// <summary>
    /// Start time in clock ticks since boot, field 22 of <c>/proc/PID/stat</c>. Tells the process from a later one with the same pid.
    /// </summary>
    public long StartTicks { get; init; }

    /// <summary>The boot in which it was started: after the next, pid and ticks can repeat. Null if that was not recorded.</summary>
    public string? BootId { get; init; }

    /// <summary>Where the pid is valid: the target of <c>/proc/PID/ns/pid</c>. Null for a process that is not in a container.</summary>
    public string? PidNamespace { get; init; }

    public DateTimeOffset StartedAt { get; init; }

    /// <summary>How often it was started again since the cluster was started.</summary>
    public int Restarts { get; init; }

    /// <summary>Why it last ended by itself; null if it has not since it was last started on purpose.</summary>
    public string? Failure { get; init; }

    /// <summary>The delay before its last restart; zero without a failure.</summary>
    public TimeSpan Pause { get; init; }

    internal static ProcessRecord? Load(string file)
    {
        if (RegularFiles.ReadEnd(file) is not { } json) return null;
        try
        {
            return JsonSerializer.Deserialize(json, ProcessRecordJson.Default.ProcessRecord);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    internal void Save(string file)
    {
        var temporary = file + ".tmp";
        var json = JsonSerializer.Serialize(this, ProcessRecordJson.Default.ProcessRecord) + "\n";
        try
        {
            File.WriteAllText(temporary, json);
            File.Move(temporary, file, overwrite: true);
        }
        catch (IOException) when (File.Exists(file))
        {
            // A kubelet must be restarted on a full disk, because it evicts the pod that filled it. Overwriting needs no new block.
            using var old = new FileStream(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            old.Write(Encoding.UTF8.GetBytes(json.PadRight((int)old.Length)));
        }
    }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ProcessRecord))]
internal sealed partial class ProcessRecordJson : JsonSerializerContext;
