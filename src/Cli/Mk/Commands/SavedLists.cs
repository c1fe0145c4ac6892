using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The lists that each kind of cluster saves in its own way.</summary>
/// <param name="Flags">The user's flags for each component.</param>
internal sealed record SavedLists(IReadOnlyDictionary<ProcessKind, IReadOnlyList<string>> Flags)
{
    public IReadOnlyList<string> Controllers { get; init; } = [];

    /// <summary>The items of <c>--gpus</c>.</summary>
    public IReadOnlyList<string> Gpus { get; init; } = [];

    /// <summary>The networks of <c>--load-balancer-pool</c>.</summary>
    public IReadOnlyList<string> Pool { get; init; } = [];

    public bool HasLoadBalancersOnNodes { get; init; }
}
