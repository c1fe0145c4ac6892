namespace MiniKube.Machinery.Hosting.Features;

/// <summary>How much of a feature MiniKube has.</summary>
public enum GateMark
{
    /// <summary>Nobody has judged the gate. Only a gate that is off by default may be unmarked.</summary>
    None,
    Done,
    Partial,
    Missing,

    /// <summary>The gate changes only how Kubernetes works inside.</summary>
    Internal,
}

/// <summary>The programs of Kubernetes that read feature gates.</summary>
public enum GateReader
{
    ApiServer,
    Scheduler,
    ControllerManager,
    CloudControllerManager,
    Kubelet,
    Proxy,
}

/// <summary>The state of a gate from one release of Kubernetes on.</summary>
/// <param name="Maturity"><c>Alpha</c>, <c>Beta</c>, <c>GA</c> or <c>Deprecated</c>.</param>
/// <param name="IsLocked">Whether the default is the only value that can be set.</param>
public sealed record GateStage(Version Since, string Maturity, bool IsOn, bool IsLocked);

/// <summary>A feature gate of Kubernetes.</summary>
/// <param name="History">Oldest first.</param>
/// <param name="Readers">Empty if only shared libraries read it, so that it concerns every program.</param>
public sealed record FeatureGate(string Name, IReadOnlyList<GateStage> History, IReadOnlyList<GateReader> Readers)
{
    public GateMark Mark { get; init; }

    /// <summary>What MiniKube lacks of the feature, for the manual.</summary>
    public string Gap { get; init; } = "";

    public GateStage Current => History[^1];

    /// <returns>Null if the release does not have the gate yet.</returns>
    public GateStage? In(Version release) => History.LastOrDefault(stage => stage.Since <= release);

    public bool IsLacking => Mark is GateMark.Partial or GateMark.Missing;

    public bool IsReadBy(GateReader reader) => Readers.Count == 0 || Readers.Contains(reader);
}
