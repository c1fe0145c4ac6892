using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk store recover --yes</c> on a machine: the cluster goes on with this machine as its control plane. If the member is alone
/// already, as after an interruption or the restore of a snapshot, its data stays as it is.</summary>
internal static class MachineRecovery
{
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(Member member, TimeProvider time, CancellationToken cancellationToken)
    {
        using var _ = Member.Lock();
        var progress = new Progress(Console.Error, time);
        var isUnfinished = UnfinishedChange.Read(member.Paths) == MachineChange.Recover;
        if (!isUnfinished && !MachineFolder.IsJoining(member.Paths)) UnfinishedChange.RequireNone(member.Paths);
        var isAlone = await MachineStore.IsAloneAsync(member.Paths, cancellationToken) == true;
        IReadOnlyList<string> removed = [];
        if (!isAlone && await RecoverStoreAsync(member, cancellationToken) is not 0 and var code) return code;
        if (!isAlone || isUnfinished || ControlPlaneList.Load(member.Paths).Machines.Count > 1)
            removed = await TakeOverAsync(member, progress, time, cancellationToken);
        else progress.Line("✓", "store", $"{member.Machine.StoreName} is the only member, so there is nothing to recover");
        await member.Cluster.Kind.Lifecycle.StartAsync(member.Cluster, progress, cancellationToken);
        await Console.Out.WriteLineAsync(await JoinHints.OfRecoveryAsync(member, removed, time, cancellationToken), CancellationToken.None);
        return 0;
    }

    private static async Task<int> RecoverStoreAsync(Member member, CancellationToken cancellationToken)
    {
        // An earlier attempt has not changed the store. If the others are back, nothing is left to finish.
        UnfinishedChange.End(member.Paths, MachineChange.Recover);
        await MachineStore.RequireOthersStoppedAsync(member.Cluster, cancellationToken);
        UnfinishedChange.Begin(member.Paths, MachineChange.Recover);
        await member.Cluster.Process("store").StopAsync(cancellationToken);
        var result = await StoreProgram.CallAsync(["recover", $"--data-dir={member.Paths.Store(1)}", "--yes"], cancellationToken);
        if (result.ExitCode != 0) UnfinishedChange.End(member.Paths, MachineChange.Recover);
        // The steps that mk-store prints are for members that are started by hand.
        var report = result.Output.Split("Next steps:")[0]
            .Replace("mk-store snapshot", $"{Installation.RootCommand} store snapshot", StringComparison.Ordinal);
        return await StoreProgram.PrintAsync(result with { Output = report });
    }

    private static async Task<IReadOnlyList<string>> TakeOverAsync(Member member, Progress progress, TimeProvider time,
        CancellationToken cancellationToken)
    {
        UnfinishedChange.Begin(member.Paths, MachineChange.Recover);
        // The survivor may be a machine whose join was interrupted after it had got its vote.
        MachineFolder.EndJoin(member.Paths);
        // If its address has changed too, the next step then advises the move.
        ControlPlaneList.Load(member.Paths).With([new(member.Machine.Name, member.Machine.Address)]).Save(member.Paths);
        await new MachineStarter(member.Cluster, progress, time).PrepareAsync(cancellationToken);
        var removed = await new ControlPlaneTakeover(member, progress, time).RunAsync(cancellationToken);
        UnfinishedChange.End(member.Paths, MachineChange.Recover);
        return removed;
    }
}
