using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Cli.Mk.Commands.Store;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>This state folder has one member, and the others are on other machines.</summary>
internal sealed class MachineStoreAccess : LocalStoreAccess
{
    public override Task<IReadOnlyList<StoreEndpoint>> MembersAsync(ClusterPlan plan, ClusterPaths paths, string? user,
        CancellationToken cancellationToken) => MachineStore.MembersAsync(plan, paths, user, cancellationToken);

    public override string? BucketOf(ClusterSpec spec) => spec.IsWorker ? null : spec.RequireMachine().Backups.Url;

    public override string? SealKeys(ClusterPaths paths)
    {
        ClusterKeys.EnsureSealed(paths);
        return paths.PkiFile(ClusterKeys.SealedFile);
    }

    public override async Task PrepareRestoreAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        await MachineStore.RequireOthersStoppedAsync(cluster, cancellationToken);
        // A running API server would serve the restored endpoints of the Service kubernetes, which may be those of former servers.
        await cluster.Process("apiserver").StopAsync(cancellationToken);
    }

    public override IEnumerable<string> RestoreFlags(LocalCluster cluster, ProcessSpec member) =>
        StoreSnapshot.OnlyMember(member.Name, cluster.Plan.Addresses.StorePeer(1), cluster.Paths.Store(1));

    public override string DescribeRestore(LocalCluster cluster, string source) =>
        $"restored {cluster.Spec.RequireMachine().StoreName} from {source}, as the only member of a new store\n\n"
        + MachineStore.NextSteps(cluster.Paths);

    public override async Task<int> RecoverAsync(LocalCluster cluster, bool confirmed, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (confirmed) return await MachineRecovery.RunAsync(new Member(cluster, time), time, cancellationToken);
        var result = await StoreProgram.CallAsync(RecoverCommand.Arguments([cluster.Paths.Store(1)], confirmed), cancellationToken);
        var next = $"If the other machines are lost for good, run:\n  {Installation.RootCommand} store recover --yes";
        return await StoreProgram.PrintAsync(
            result with { Output = result.Output.Replace("Stop all members first.", next, StringComparison.Ordinal) });
    }
}
