using System.Text.Json.Serialization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Status;

[JsonConverter(typeof(JsonStringEnumConverter<FaultKind>))]
public enum FaultKind
{
    Cut,
    FullDisk,
    SlowDisk,
}

/// <summary>A fault that lasts until it is healed.</summary>
/// <param name="Target">The affected process; for a cut, it may also be a node.</param>
/// <param name="From">The only process that the target is cut off from; null for all others.</param>
public sealed record Fault(FaultKind Kind, string Target, string? From = null)
{
    /// <summary>When it began. It is not part of the fault's identity.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Whether the target is the machine that the fault is recorded on. <see cref="From"/> is then another machine.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsMachine { get; init; }

    /// <summary>On a machine, the kernel's id of the boot in which it was recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Boot { get; init; }

    public bool Equals(Fault? other) => (Kind, Target, From) == (other?.Kind, other?.Target, other?.From);

    public override int GetHashCode() => HashCode.Combine(Kind, Target, From);

    public bool Affects(string name) => name == Target || name == From;

    /// <summary>The name under which the fault affects a process: its own, or that of its node. Null if it does not.</summary>
    public string? AffectedName(ProcessSpec process) =>
        IsMachine ? Target
        : Affects(process.Name) ? process.Name
        : process.RunsOn > 0 && Affects(ClusterNetwork.NodeName(process.RunsOn)) ? ClusterNetwork.NodeName(process.RunsOn)
        : null;

    /// <summary>The fault as the process sees it, and the command that ends it.</summary>
    public string Describe(string name) => $"{Symptom(name)}; end it with `mk heal {name}`";

    public string Symptom(string name) => Kind switch
    {
        FaultKind.FullDisk => "its disk is full",
        FaultKind.SlowDisk => "its disk is slow",
        _ when IsMachine => $"the machine is cut off from {From ?? "the others"}",
        _ when From is null => "cut off from all other processes",
        _ => $"cut off from {(name == Target ? From : Target)}",
    };
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Fault[]))]
internal sealed partial class FaultJson : JsonSerializerContext;
