using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk join</c>.</summary>
internal sealed class JoinCommand(TimeProvider time)
{
    private readonly Argument<string> _address =
        new("ADDRESS") { Description = "a machine of the control plane, as HOST or HOST:PORT" };
    private readonly Option<string?> _token = new("--token")
    {
        Description = "a token that mk init or mk token create has printed; - reads it from standard input",
        HelpName = "TOKEN",
    };
    private readonly Option<bool> _controlPlane = new("--control-plane")
    {
        Description = "also run a store member, an API server, a scheduler and a controller manager",
    };
    private readonly MachineOptions _machine = new();

    public static Command Build(TimeProvider time)
    {
        var join = new JoinCommand(time);
        var command = new RepairingCommand("join", "Add this machine to a cluster") { join._address, join._token, join._controlPlane };
        command.RequiresRoot().Requires(SharedNeeds.Machines);
        foreach (var option in join._machine.All) command.Options.Add(option);
        command.SetAction(join.RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var server = ClusterDiscovery.ParseServer(result.GetValue(_address)!);
        var token = await TokenAsync(result, cancellationToken);
        var timeout = _machine.Timeout(result);
        using var _ = Member.Lock();
        var (progress, paths) = (new Progress(Console.Error, time), _machine.Paths(result));
        await Member.FinishClearingAsync(result.Kinds, paths, progress, time, cancellationToken);
        if (MachineFolder.IsJoining(paths)) await MachineJoin.UndoAsync(result.Kinds, paths, progress, time, cancellationToken);
        var saved = Member.Find(result.Kinds, paths, time);
        if (saved is null) MachineFolder.RequireUnused(paths);
        var own = await ClusterDiscovery.ReachAsync(server.Host, server.Port, cancellationToken);
        var discovery = new ClusterDiscovery(server, token, time) { Timeout = timeout };
        var cluster = await progress.StepAsync("cluster", () => discovery.RunAsync(cancellationToken),
            found => $"verified; its control plane is {Member.Names(found.Record.ControlPlane)}");
        var spec = saved?.Cluster.Spec
            ?? cluster.Record.Settings.ApplyTo(_machine.New(result, result.GetValue(_controlPlane), own.ToString()));
        var member = new Member(new LocalCluster(result.Kinds.Of(spec), _machine.Apply(result, spec), paths, time)
        {
            IsJoin = true,
            Timeout = timeout,
            User = await SudoUser.FindAsync(cancellationToken),
        }, time);
        await new FlagChange(member.Cluster, saved?.Cluster.Spec, progress).CheckAsync(cancellationToken);
        new DroppedSettings(result, progress).ReportFlags(spec, member.Cluster.Spec);
        if (saved is null) await new MachineJoin(cluster, token, member, progress, time).RunAsync(cancellationToken);
        else await RepeatAsync(result, cluster, saved, member, progress, cancellationToken);
        // The machine stays a member if these fail, so that the cause can be examined.
        await new PodNetworkSetup(member.Cluster, progress, time).JoinAsync(cancellationToken);
        await new MachineStarter(member.Cluster, progress, time).WaitUntilUsableAsync(cancellationToken);
        await Console.Out.WriteLineAsync(await JoinHints.OfJoinAsync(member, progress, cancellationToken), CancellationToken.None);
    }

    private async Task<JoinToken> TokenAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var text = result.GetValue(_token)
            ?? throw new CommandException("--token is required; on a machine of the control plane, run: mk token create");
        var token = JoinToken.Parse(text == "-" ? await Console.In.ReadLineAsync(cancellationToken) ?? "" : text);
        return result.GetValue(_controlPlane) && token.Key is null ? throw DiscoveredCluster.WorkersToken() : token;
    }

    /// <summary>For a machine that is in the cluster already. It learns where the control plane is, which a restore may have moved.
    /// </summary>
    private async Task RepeatAsync(ParseResult result, DiscoveredCluster cluster, Member saved, Member member, Progress progress,
        CancellationToken cancellationToken)
    {
        var (machine, paths) = (saved.Machine, saved.Paths);
        if (JoinToken.PinOf(await File.ReadAllTextAsync(paths.PkiFile("ca.crt"), cancellationToken)) != JoinToken.PinOf(cluster.Authority))
            throw new CommandException("this machine is in another cluster; take it out of that one first with `mk leave`, "
                + "or with `mk reset` if that cluster is gone or has no other machine");
        if (machine.IsControlPlane != result.GetValue(_controlPlane))
            throw new CommandException($"this machine is already {(machine.IsControlPlane ? "in the control plane" : "a worker")} of the "
                + "cluster; run this command on the machine that is to join. To change the role of this one, first run: mk leave");
        if (machine.IsControlPlane && cluster.Record.ControlPlane.All(m => m.Name != machine.Name))
            throw new CommandException("this machine has been removed from the control plane; clear it first: mk reset");
        ControlPlaneList.Load(paths).With(cluster.Record.ControlPlane).Save(paths);
        await new MachineFlags(member.With(saved.Cluster.Spec), progress, time).StartNodeAsync(member.Cluster.Spec, cancellationToken);
        await MachineJoin.PublishNamesAsync(member, cancellationToken);
        await new MachineUpgrade(saved, member, progress, time).RunAsync(isNewPackage: false, cancellationToken);
    }
}
