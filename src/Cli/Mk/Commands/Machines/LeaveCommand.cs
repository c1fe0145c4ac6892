using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk leave</c>.</summary>
internal sealed class LeaveCommand(TimeProvider time)
{
    private readonly Argument<string?> _name = new("NAME")
    {
        Description = "another machine, which may be dead; only on a machine of the control plane (default: this one)",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> _force = new("--force")
    {
        Description = "also delete pods that no controller would replace, and ignore disruption budgets; "
            + "clear a worker even if the cluster does not respond",
    };
    private readonly TimeoutOption _timeout = new("the pods to be evicted", LocalCluster.DefaultTimeout);
    private readonly Option<string?> _state = StateOption.Create();

    public static Command Build(TimeProvider time)
    {
        var leave = new LeaveCommand(time);
        var command = new RepairingCommand("leave", "Drain a machine, and remove it from its cluster")
        {
            leave._name, leave._force, leave._timeout, leave._state,
        };
        command.RequiresRoot().Requires(SharedNeeds.Machines);
        command.SetAction(leave.RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        using var _ = Member.Lock();
        var progress = new Progress(Console.Error, time);
        if (result.GetValue(_name) is null
            && await Member.FinishClearingAsync(result.Kinds, ClusterPaths.From(result.GetValue(_state)), progress, time,
                cancellationToken))
            return;
        var member = Member.Open(result, _state, time);
        var removal = new MachineRemoval(member, progress, time) { Timeout = _timeout.Read(result), IsForced = result.GetValue(_force) };
        var standing = await member.IdentifyAsync(cancellationToken);
        if (result.GetValue(_name) is { } name && name != member.Machine.Name)
        {
            member.RequireControlPlane();
            if (standing is Standing.Copy or Standing.Unproven) throw MemberProof.Refusal(standing, member.Machine);
            var isAlive = await removal.RemoveAsync(name, cancellationToken);
            await Console.Out.WriteLineAsync($"{name} is removed from the cluster. "
                + $"{(isAlive ? "It still runs:" : "If it returns,")} run `sudo mk reset` on it, which keeps its volumes.",
                CancellationToken.None);
            return;
        }

        if (standing == Standing.Copy || (!standing.MayWithdraw() && removal.IsForced && !member.Machine.IsControlPlane))
            await Console.Out.WriteLineAsync(await ResetCommand.RunAsync(member, standing, progress, time, cancellationToken),
                CancellationToken.None);
        else await LeaveAsync(member, removal, progress, cancellationToken);
    }

    private static async Task LeaveAsync(Member member, MachineRemoval removal, Progress progress, CancellationToken cancellationToken)
    {
        try
        {
            if (MachineFolder.IsJoining(member.Paths)) await removal.WithdrawAsync(cancellationToken);
            else await removal.LeaveAsync(cancellationToken);
        }
        catch (Exception e) when (e is ClusterException or HttpRequestException or StatusException { IsUnauthorized: true })
        {
            var reason = e is StatusException ? "the cluster refuses this machine's certificate, which may have expired" : e.Message;
            // The others may need this machine's store member when they return.
            if (member.Machine.IsControlPlane || !removal.IsForced)
                throw new CommandException($"{reason}. To clear this machine without the cluster, run "
                    + (member.Machine.IsControlPlane ? "`mk reset`" : "`mk leave --force`"));
            progress.Line("!", "cluster", $"{reason}. If it goes on, run `sudo mk leave {member.Machine.Name}` on its control plane.");
        }

        await member.StopAsync(progress, cancellationToken);
        if (removal.WasRemoved) await FinalBackup.SaveAsync(member.Paths, progress, cancellationToken);
        await member.ClearStoppedAsync(progress, cancellationToken);
        await Console.Out.WriteLineAsync($"{member.Machine.Name} has left the cluster.", CancellationToken.None);
    }
}
