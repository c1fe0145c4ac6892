using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Node.Agent;

/// <summary>The flags of <c>mk-agent</c>.</summary>
public sealed record AgentOptions
{
    [Flag("state", "The state folder that mk init or mk join has created.")]
    public string State { get; init; } = ClusterPaths.DefaultRoot;

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();
}
