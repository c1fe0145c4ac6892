using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>The facts of the node and pod that environment variables and volumes may ask for.</summary>
public sealed record PodFacts(
    IReadOnlyList<string> PodAddresses, IReadOnlyList<string> HostAddresses, IReadOnlyDictionary<string, Quantity> Allocatable)
{
    /// <summary>The folder of an <c>emptyDir</c> volume, by its name. Null for other names, and before the volumes are set up.</summary>
    public Func<string, string?> EmptyDirOf { get; init; } = static _ => null;
}
