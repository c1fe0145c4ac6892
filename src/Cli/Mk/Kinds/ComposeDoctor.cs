using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>Sizes and limits are set in <c>docker-compose.yml</c>, and Docker starts the containers.</summary>
internal sealed class ComposeDoctor : LocalDoctor
{
    public override IReadOnlyList<MachineProblem> FindPackageChanges(LocalCluster cluster, bool includesUpgrades) => [];

    public override FolderFacts? ReadVolumeFolders(LocalCluster cluster, Facts facts) => null;

    public override string NameServerFix => "Docker reads the machine's servers when a container starts, so run `docker compose restart`";

    public override string ReplicaFix(ProcessKind process, Facts facts) =>
        "a cluster of compose keeps its size; choose the default profile for the next one";

    public override string OpenFilesFix(long least) => "raise `ulimits` in docker-compose.yml, and then: docker compose up";

    /// <summary>No process can be started in a container that is stopped.</summary>
    public override IEnumerable<string> Prerequisites(IEnumerable<string> commands) =>
        commands.Where(command => command.StartsWith("docker", StringComparison.Ordinal)).Distinct();
}
