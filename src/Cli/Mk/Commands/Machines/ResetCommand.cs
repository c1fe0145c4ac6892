using System.CommandLine;
using System.Security.Cryptography;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk reset</c>. Unlike <c>mk leave</c>, it needs no cluster, so it cannot rely on others having the store's data.</summary>
internal static class ResetCommand
{
    private static readonly TimeSpan WithdrawalTimeout = TimeSpan.FromSeconds(45);

    public static Command Build(TimeProvider time)
    {
        var state = StateOption.Create();
        var command = new RepairingCommand("reset",
            "Clear this machine, even if its cluster does not respond; volumes, backups and the recovery key stay") { state };
        command.RequiresRoot().Requires(SharedNeeds.Machines);
        command.SetAction(async (result, cancellationToken) =>
        {
            using var _ = Member.Lock();
            var (paths, progress) = (ClusterPaths.From(result.GetValue(state)), new Progress(Console.Error, time));
            await Member.FinishClearingAsync(result.Kinds, paths, progress, time, cancellationToken);
            await Console.Out.WriteLineAsync(Member.Find(result.Kinds, paths, time) is { } member
                ? await RunAsync(member, await member.IdentifyAsync(cancellationToken), progress, time, cancellationToken)
                : DefaultFolders.Current().Real is var usual && File.Exists(usual.SpecFile)
                    ? throw new CommandException($"there is no cluster in {paths.Root}; that of this machine is in {usual.Root}")
                    : $"There is no cluster in {paths.Root}, so nothing is left to reset.", CancellationToken.None);
        });
        return command;
    }

    /// <summary>The cluster is told only if the machine has proven that it is the member.</summary>
    /// <returns>What to print.</returns>
    public static async Task<string> RunAsync(Member member, Standing standing, Progress progress, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var (name, paths) = (member.Machine.Name, member.Paths);
        var others = ControlPlaneList.Load(paths).Machines.Count(m => m.Name != name);
        // One of two members that goes without a word takes the quorum with it.
        if (standing == Standing.OnOtherHardware && others == 1 && member.Machine.IsControlPlane
            && member.Cluster.Process("store").IsRunning)
            throw MemberProof.Refusal(standing, member.Machine);
        if (standing == Standing.Copy || (others > 0 && !standing.MayWithdraw()))
            progress.Line(standing == Standing.Copy ? "✓" : "!", "cluster",
                $"{name} stays a member: {MemberProof.Doubt(standing, member.Machine)}");
        var isWithdrawn = others > 0 && standing.MayWithdraw() && await TryWithdrawAsync(member, progress, time, cancellationToken);
        await member.StopAsync(progress, cancellationToken);
        var backup = await FinalBackup.SaveAsync(paths, progress, cancellationToken);
        await member.ClearStoppedAsync(progress, cancellationToken);
        List<string> lines =
        [
            standing == Standing.Copy
                ? $"\nOnly this copy is reset, and {name} goes on. To add this machine to the cluster, join it with another --name."
                : $"\n{name} is reset. If it joins its cluster again under that name, pods find their volumes.",
            member.Machine.RuntimeEndpoint is not null ? "Its container runtime keeps running, and keeps its images."
                : "Its images are deleted, so repeat any `mk image load` afterwards.",
        ];
        if (standing == Standing.Copy) return string.Join('\n', lines);
        if (others > 0 && !isWithdrawn)
            lines.Add(standing.MayWithdraw()
                ? $"If the cluster still lists it, first run `sudo mk leave {name}` on a machine of the control plane."
                : $"If this was {name} itself, first run `sudo mk leave {name}` on a machine of the control plane. "
                    + "If it was a copy, leave the cluster as it is, and join with another --name.");
        if (others == 0 && Directory.Exists(paths.Backups))
            lines.Add($"To bring the cluster back {(backup is null ? "from its newest backup" : "with its last write")}:\n"
                + $"  {Installation.RootCommand} init --name {name} --restore {Installation.Quote(backup ?? paths.Backups)} "
                + $"--recovery-key {Installation.Quote(paths.PkiFile(ClusterKeys.RecoveryKeyFile))}{member.StateFlag}");
        return string.Join('\n', lines);
    }

    /// <summary>A cluster that responds is told, because it may need this machine's vote in order to go on without it.</summary>
    private static async Task<bool> TryWithdrawAsync(Member member, Progress progress, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(WithdrawalTimeout);
        try
        {
            await new MachineRemoval(member, new Progress(TextWriter.Null, time), time).WithdrawAsync(limit.Token);
            progress.Line("✓", "cluster", $"{member.Machine.Name} is not a member any more");
            return true;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested && e is CommandException or ClusterException or IOException
            or HttpRequestException or StatusException or OperationCanceledException or KubeConfigException
            or CryptographicException)
        {
            progress.Line("!", "cluster",
                $"it could not be told: {(e is OperationCanceledException ? "no answer" : e.Message.Split(';')[0])}");
            return false;
        }
    }
}
