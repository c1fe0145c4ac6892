using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Needs;

/// <summary>Keeps a copy of a machine, such as a cloned VM, from acting as its original. Every command with a state folder needs the
/// proof, unless it is listed here.</summary>
internal static class MemberProof
{
    /// <summary>These only read, or change only this machine. <c>reset</c>, <c>leave</c> and <c>prepare</c> ask for themselves.</summary>
    internal static readonly string[] Harmless =
    [
        .. OwnCommands.Reading, "reset", "leave", "prepare", "logs", "down", "stop", "kill", "pause", "ended", "image load", "image rm",
        "store snapshot save", "store drill",
    ];

    /// <summary>With these, a control plane goes on at another address, perhaps on other hardware. They change no other machine, and are
    /// refused only while the original answers.</summary>
    internal static readonly string[] Moving = ["init", "store recover", "store snapshot restore"];

    /// <exception cref="CommandException">The command would act as a member that this machine may not be.</exception>
    [SuppressMessage("Usage", "VSTHRD002", Justification = "The command has not begun, so this thread has nothing else to do.")]
    public static void Require(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command.FullName();
        if (Harmless.Contains(command) || ClusterChoice.FindActor(parsed) is not { } paths) return;
        if (Admission.SpecIn(paths) is not { } spec || UnfinishedChange.Read(paths) == MachineChange.Clear) return;
        var standing = parsed.Kinds.Of(spec).Lifecycle.IdentifyAsync(spec, paths, CancellationToken.None).GetAwaiter().GetResult();
        if (!Allows(standing, command)) throw Refusal(standing, spec.RequireMachine());
    }

    internal static bool Allows(Standing standing, string command) => Harmless.Contains(command) || standing switch
    {
        Standing.Copy => false,
        Standing.Unproven => Moving.Contains(command),
        _ => true,
    };

    /// <summary>Whether the machine may take the member out of its cluster.</summary>
    public static bool MayWithdraw(this Standing standing) => standing is Standing.Member or Standing.Moved;

    /// <summary>Why a machine that may not withdraw is in doubt.</summary>
    public static string Doubt(Standing standing, MachineSpec machine) => standing switch
    {
        Standing.Copy => $"this machine is a copy of {machine.Name}, which runs at {machine.Address}",
        Standing.OnOtherHardware => $"this machine may be a copy of {machine.Name}, because it has another MAC address or machine ID",
        _ => $"this machine does not have the address {machine.Address}, so it may be a copy of {machine.Name}",
    };

    public static CommandException Refusal(Standing standing, MachineSpec machine) => new(
        $"{Doubt(standing, machine)}. Nothing was changed. " + standing switch
        {
            Standing.Copy => $"Run this command on {machine.Name}, or clear only this copy with `mk reset`",
            Standing.OnOtherHardware => $"If it is {machine.Name} itself, confirm that with `mk up`, and repeat this command. "
                + "If it is a copy, run `mk down`, and clear it with `mk reset`",
            _ => $"If it is a copy, clear it with `mk reset`. If it is {machine.Name} itself, give it that address again, "
                + "or see `mk doctor`",
        });
}
