using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>The status of one machine at one moment.</summary>
public sealed record MachineStatus(KnownMachine Machine)
{
    public string Name => Machine.Name;

    /// <summary>Whether it is the machine that this program runs on.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Whether its Node is Ready; null if the API does not respond.</summary>
    public bool? IsReady { get; init; }

    /// <summary>Whether the API has no Node for it.</summary>
    public bool LacksNode { get; init; }

    /// <summary>Why its node evicts or refuses pods.</summary>
    public IReadOnlyList<NodeStrain> Strains { get; init; } = [];

    /// <summary>See <see cref="VolumeFolders.Read"/>. Null if its agent does not say, and for this machine.</summary>
    public IReadOnlyDictionary<string, bool>? Volumes { get; init; }

    /// <summary>The <see cref="Failure"/> of an agent that accepts a connection, and closes it before it has shown a certificate.</summary>
    public const string EndsHandshake = "it ends the TLS handshake";

    /// <summary>Whether its agent responds, but with a certificate that this machine refuses.</summary>
    public bool IsDistrusted => Failure.Contains("tls: failed to verify certificate", StringComparison.Ordinal);

    /// <summary>The version of MiniKube that it runs; empty if its agent does not respond.</summary>
    public string Version { get; init; } = "";

    /// <summary>By how much its clock is ahead of this machine's; zero if that is not known.</summary>
    public TimeSpan ClockOffset { get; init; }

    /// <summary>Whether its join is still running, or was interrupted.</summary>
    public bool IsJoining { get; init; }

    /// <summary>Whether its node is locked out, or the store has gone on without its member.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>Why its agent does not report; empty if it does, and for this machine.</summary>
    public string Failure { get; init; } = "";

    /// <summary>If there is a <see cref="Failure"/>, these are the processes that it should have. Their state is then <c>unknown</c> if
    /// they seem to run, and else <c>unreachable</c>.</summary>
    public IReadOnlyList<ProcessStatus> Processes { get; init; } = [];

    /// <summary>Each leads to an address with its port. Only <c>mk watch</c> reads them.</summary>
    internal IReadOnlyList<Connection> Connections { get; init; } = [];

    /// <summary>Whether nothing on it responds.</summary>
    public bool IsDown => Failure.Length > 0 && !IsDistrusted && Processes.All(p => p.State == ProcessStatus.UnreachableState);

    /// <summary>The role of its member of the store; empty if it has none, or the role is unknown.</summary>
    public string StoreRole => Processes.FirstOrDefault(p => p.Process.Kind == ProcessKind.Store)?.Role ?? "";

    public bool IsHealthy => Reason.Length == 0;

    /// <summary>Why it is not healthy; empty if it is.</summary>
    public string Reason => IsDown ? $"does not respond: {Failure}"
        : IsRemoved ? "was removed from the cluster"
        : IsJoining ? "its join has not finished"
        : IsDistrusted ? $"is up, but its certificate is refused: {Failure}"
        : Failure.Length > 0 ? $"is up, but its agent does not respond on port {MachineSpec.AgentPort}: {Failure}"
        : Processes.SelectMany(p => p.Faults).FirstOrDefault(f => f.IsMachine) is { } cut ? cut.Describe(Name)
        : LacksNode ? "has no Node"
        : Processes.Where(p => !p.IsHealthy).Select(p => p.Process.Name).ToList() is [_, ..] names
            ? names.Count > 3 ? $"{names.Count} processes are not healthy" : $"not healthy: {string.Join(", ", names)}"
        : Strains.Count > 0 ? NodeStrain.Describe(Strains)
        : IsReady == false ? "its Node is not Ready"
        : "";

    /// <param name="nodes">By name; null if the API does not respond.</param>
    internal MachineStatus With(IReadOnlyDictionary<string, Node>? nodes) => nodes is null ? this
        : nodes.TryGetValue(Name, out var node) ? this with { IsReady = node.IsReady, Strains = NodeStrain.Of(node) }
        : this with { IsReady = false, LacksNode = true };
}
