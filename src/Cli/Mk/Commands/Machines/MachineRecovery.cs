using MiniKube.Cli.Mk.Commands.Store;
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
        if (!Environment.IsPrivilegedProcess) throw new CommandException("this command needs root; run: mk store recover --yes");
        using var _ = Member.Lock();
        var progress = new Progress(Console.Error, time);
        // If an earlier attempt has ended before it changed the store, and the others are back, nothing is left to finish.
        UnfinishedChange.End(member.Paths, MachineChange.Recover);
        await MachineStore.RequireOthersStoppedAsync(member.Cluster, cancellationToken);
        UnfinishedChange.Begin(member.Paths, MachineChange.Recover);
        if (await MachineStore.IsAloneAsync(member.Paths, cancellationToken) != true)
        {
            await member.Cluster.Process("store").StopAsync(cancellationToken);
            var result = await StoreProgram.CallAsync(["recover", $"--data-dir={member.Paths.Store(1)}", "--yes"], cancellationToken);
            // The steps that mk-store prints are for members that are started by hand.
            var report = result.Output.Split("Next steps:")[0]
                .Replace("mk-store snapshot", $"{Installation.RootCommand} store snapshot", StringComparison.Ordinal);
            if (await StoreProgram.PrintAsync(result with { Output = report }) is not 0 and var code)
            {
                UnfinishedChange.End(member.Paths, MachineChange.Recover);
                return code;
            }
        }

        // The survivor may be a machine whose join was interrupted after it had got its vote.
        MachineFolder.EndJoin(member.Paths);
        // If its address has changed too, the next step then advises the move.
        ControlPlaneList.Load(member.Paths).With([new(member.Machine.Name, member.Machine.Address)]).Save(member.Paths);
        await new MachineStarter(member.Cluster, progress, time).PrepareAsync(cancellationToken);
        var removed = await new ControlPlaneTakeover(member, progress, time).RunAsync(cancellationToken);
        UnfinishedChange.End(member.Paths, MachineChange.Recover);
        await member.Cluster.StartAsync(progress, cancellationToken);
        await Console.Out.WriteLineAsync(await JoinHints.OfRecoveryAsync(member, removed, time, cancellationToken));
        return 0;
    }
}
