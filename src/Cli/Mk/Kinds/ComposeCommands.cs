using MiniKube.Cli.Mk.Commands;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary><c>mk</c> runs in the container of the console.</summary>
internal sealed class ComposeCommands : LocalCommands
{
    public override string Shell => "docker compose exec console ";

    public override string HintPrefix => Shell;

    public override string NextSteps(LocalCluster cluster, (string Name, bool IsCurrent)? context) => UpHints.InContainers;
}
