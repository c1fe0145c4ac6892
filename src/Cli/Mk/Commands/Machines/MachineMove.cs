using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk init --address</c> on the only machine of a control plane: gives it another address. It does not need the old one.
/// The machine may be a clone whose original still exists, so the store goes on as a new cluster with the same keys.</summary>
internal sealed class MachineMove(Member saved, Progress progress, TimeProvider time)
{
    /// <summary>Also finishes a move that was interrupted. Does nothing if there is none, and the address is the same.</summary>
    /// <param name="address">Null for the saved one.</param>
    /// <returns>The machine at that address. After a move, only its servers run.</returns>
    /// <exception cref="CommandException">The control plane has other machines. Nothing was changed.</exception>
    public async Task<Member> RunAsync(string? address, CancellationToken cancellationToken)
    {
        address ??= saved.Machine.Address;
        if (address == saved.Machine.Address && UnfinishedChange.Read(saved.Paths) != MachineChange.Move) return saved;
        await RequireAloneAsync(cancellationToken);
        var moved = saved.With(saved.Cluster.Spec.On(saved.Machine with { Address = address, InitialCluster = null }));
        var starter = new MachineStarter(moved.Cluster, progress, time);
        await starter.PrepareAsync(cancellationToken);
        UnfinishedChange.Begin(saved.Paths, MachineChange.Move);
        await saved.StopAsync(progress, cancellationToken);
        StoreProgram.Require(await StoreProgram.CallAsync(["recover", $"--data-dir={saved.Paths.Store(1)}", "--yes"], cancellationToken));
        // Stopping has undone the kernel's settings.
        await new MachineStarter(moved.Cluster, new Progress(TextWriter.Null, time), time).PrepareAsync(cancellationToken);
        var takeover = new ControlPlaneTakeover(moved, progress, time);
        await takeover.RunAsync(cancellationToken);
        await moved.Store().MoveAsync(moved.Machine.StoreName, Member.PeerUrl(address), cancellationToken);
        UnfinishedChange.End(saved.Paths, MachineChange.Move);
        progress.Line("✓", "address", $"{moved.Machine.Name} is now at {address}; change that in kubeconfig files on other computers");
        await takeover.RemindOfWorkersAsync(cancellationToken);
        return moved;
    }

    /// <summary>The store's own list decides, because it also has a member whose join was interrupted.</summary>
    private async Task RequireAloneAsync(CancellationToken cancellationToken)
    {
        var name = saved.Machine.Name;
        if (await MachineStore.IsAloneAsync(saved.Paths, cancellationToken)
            ?? ControlPlaneList.Load(saved.Paths).Machines.All(m => m.Name == name)) return;
        throw new CommandException($"--address can only be changed on the only machine of a control plane. Give {name} the address "
            + $"{saved.Machine.Address} again. Or, while the others have a quorum, run `mk reset`, which keeps the volumes, and join again. "
            + "If they are lost or have moved too, first run: mk store recover --yes");
    }
}
