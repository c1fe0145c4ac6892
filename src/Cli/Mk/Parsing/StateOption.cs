using System.CommandLine;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>The option that selects a cluster of this machine.</summary>
public static class StateOption
{
    public static Option<string?> Create() => new("--state")
    {
        Description = $"state folder of the cluster (default $MK_STATE, or {ClusterPaths.DefaultRoot}; "
            + "if only a simulated cluster exists, ~/.local/state/mk)",
        HelpName = "DIR",
    };
}
