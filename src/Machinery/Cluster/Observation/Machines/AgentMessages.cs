using System.Text.Json.Serialization;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>A question to the agent of a machine. Each gets one <see cref="AgentReply"/>. Machines of different versions exchange these
/// messages, so a new member needs a default value.</summary>
/// <param name="Verb">One of the constants.</param>
/// <param name="SampleSeconds">For <see cref="Status"/>: how long to measure the CPU usage.</param>
/// <param name="Targets">For <see cref="Probe"/>: the addresses of the other machines' probes.</param>
public sealed record AgentRequest(string Verb, double SampleSeconds = 0, IReadOnlyList<string>? Targets = null)
{
    /// <summary>Asks for the name, version and time of the machine.</summary>
    public const string Hello = "hello";

    /// <summary>Asks for the status of the processes.</summary>
    public const string Status = "status";

    /// <summary>Asks for the next view of the processes, which are observed until the connection is closed.</summary>
    public const string Watch = "watch";

    /// <summary>Has the machine's probe send packets through the pod network. The probe exists until the connection is closed.</summary>
    public const string Probe = "probe";

    /// <summary>Has the machine run <see cref="Trials"/>.</summary>
    public const string Try = "try";

    /// <summary>Asks for a <see cref="Checkup"/>.</summary>
    public const string Examine = "examine";

    public IReadOnlyList<Trial>? Trials { get; init; }

    /// <summary>For <see cref="Examine"/>: see <see cref="CheckupReader.ReadAsync"/>.</summary>
    public bool IsBrief { get; init; }
}

/// <param name="Error">Why the request has failed; null if it has not.</param>
/// <param name="Connections">Each leads to an address with its port.</param>
public sealed record AgentReply(string? Error = null, AgentGreeting? Greeting = null, IReadOnlyList<ProcessReport>? Processes = null,
    IReadOnlyList<Connection>? Connections = null, ProbeReport? Probe = null)
{
    /// <summary>One for each trial; see <see cref="TrialRunner"/>.</summary>
    public IReadOnlyList<string?>? Outcomes { get; init; }

    public Checkup? Checkup { get; init; }

    /// <summary>With the status: whether the machine has begun to join, and not finished.</summary>
    public bool IsJoining { get; init; }

    /// <summary>With the status: see <see cref="VolumeFolders.Read"/>.</summary>
    public IReadOnlyDictionary<string, bool>? Volumes { get; init; }
}

/// <param name="Version">See <see cref="MachineSpec.Version"/>.</param>
public sealed record AgentGreeting(string Name, string Version, DateTimeOffset Time);

/// <summary>What the probe of a machine knows.</summary>
/// <param name="Address">Its address in the pod network.</param>
/// <param name="Mtu">That of the machine's pods, and the size of a large packet.</param>
/// <param name="Small">The probes from which a small packet has arrived.</param>
/// <param name="Large">Those from which a large packet has arrived.</param>
/// <param name="Routes">How the machine reaches each target.</param>
public sealed record ProbeReport(string Address, int Mtu, IReadOnlyList<string> Small, IReadOnlyList<string> Large,
    IReadOnlyDictionary<string, PodRoute> Routes);

public enum PodRoute
{
    None,
    Direct,
    Vxlan,
}

/// <summary>A <see cref="ProcessStatus"/> without the flags and the environment of the process, which can contain secrets.</summary>
public sealed record ProcessReport(ProcessKind Kind, string Address, string State, string Role, string Reason, string LastFailure,
    IReadOnlyList<Fault> Faults, IReadOnlyDictionary<string, double> Numbers, int? Pid, int Restarts, DateTimeOffset? StateSince,
    TimeSpan? Uptime, double? CpuPercent, long? ResidentBytes)
{
    public long? ProportionalBytes { get; init; }

    public static ProcessReport Of(ProcessStatus status) => new(status.Process.Kind, status.Process.Address, status.State, status.Role,
        status.Reason, status.LastFailure, status.Faults, status.Numbers.Where(n => double.IsFinite(n.Value)).ToDictionary(), status.Pid,
        status.Restarts, status.StateSince, status.Uptime, status.CpuPercent, status.ResidentBytes)
    {
        ProportionalBytes = status.ProportionalBytes,
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(AgentRequest))]
[JsonSerializable(typeof(AgentReply))]
[JsonSerializable(typeof(KnownMachine[]))]
internal sealed partial class AgentJson : JsonSerializerContext;
