using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk upgrade</c>, and the other commands that start the processes of a machine that is in a cluster.</summary>
internal static class UpgradeCommand
{
    public static Command Build(TimeProvider time)
    {
        var (timeout, state) = (new TimeoutOption("each process", LocalCluster.DefaultTimeout), StateOption.Create());
        var command =
            new RepairingCommand("upgrade", "Restart this machine's processes from a new package, one at a time; pods keep running")
        {
            timeout, state,
        };
        command.RequiresRoot().Requires(
            new Need(ClusterFeatures.Teardown, "its programs are part of an image; run `docker compose up --build`"),
            new Need(ClusterFeatures.Machines,
                "its processes are not replaced one by one; run `mk down`, and then `mk up` of the new version"));
        command.SetAction(async (result, cancellationToken) =>
        {
            using var _ = Member.Lock();
            var saved = Member.Open(result, state, time).Cluster;
            var cluster = new LocalCluster(saved.Kind, saved.Spec, saved.Paths, time)
            {
                Timeout = timeout.Read(result),
                User = await SudoUser.FindAsync(cancellationToken),
            };
            await RunAsync(new Member(cluster, time), new Progress(Console.Error, time), time, cancellationToken);
        });
        return command;
    }

    /// <summary>Called by systemd after a reboot, not by users.</summary>
    public static Command Prepare(TimeProvider time)
    {
        var state = StateOption.Create();
        var command = new Command("prepare", "Prepare the files and the kernel for the processes of this machine") { state };
        command.Requires(SharedNeeds.Machines);
        command.Hidden = true;
        command.SetAction((result, cancellationToken) =>
            new MachineStarter(Member.Open(result, state, time).Cluster, new Progress(Console.Error, time), time)
                .PrepareBootAsync(cancellationToken));
        return command;
    }

    /// <summary><c>mk up</c> on a machine: starts what is not running.</summary>
    public static async Task StartAsync(Member member, Progress progress, CancellationToken cancellationToken)
    {
        UnfinishedChange.RequireNone(member.Paths);
        await member.Cluster.Kind.Lifecycle.StartAsync(member.Cluster, progress, cancellationToken);
        await member.ShareAsync(progress, cancellationToken);
        var verdict = await member.VerdictAsync(progress, cancellationToken);
        await Console.Out.WriteAsync("\n" + StatusTable.Placement(await member.Cluster.Monitor.ReadStatusAsync(TimeSpan.Zero,
            cancellationToken)),
            CancellationToken.None);
        await Console.Out.WriteLineAsync($"\n{member.Machine.Name} {verdict}", CancellationToken.None);
        if (member.Machine.Version != Member.Version)
            await Console.Out.WriteLineAsync(Installation.Hint($"To complete its upgrade to version {Member.Version}, run: mk upgrade"),
                CancellationToken.None);
    }

    private static async Task RunAsync(Member member, Progress progress, TimeProvider time, CancellationToken cancellationToken)
    {
        UnfinishedChange.RequireNone(member.Paths);
        if (member.Cluster.Processes.All(p => p.IsStopped || (!p.IsRunning && !member.Machine.HasSystemd)))
            throw new CommandException("this machine is stopped; `mk up` starts it from the package that is installed");
        // An interrupted upgrade may have left a server stopped, and after a boot they are still starting.
        var starter = new MachineStarter(member.Cluster, progress, time);
        foreach (var server in member.Cluster.Processes.Where(p => ControlPlaneTakeover.IsServer(p.Spec)))
            await server.StartAsync(cancellationToken);
        await starter.WaitForApiAsync(cancellationToken);
        await using var node = member.Cluster.ConnectAsNode(member.Cluster.PatientOptions);
        var settings = (await ClusterRecord.FindAsync(node, cancellationToken))?.Settings
            ?? ClusterSettings.Of(member.Cluster.Spec, member.Paths);
        if (!member.Machine.IsControlPlane && settings.CompareVersion(Member.Version) > 0)
            throw new CommandException($"the control plane has version {settings.Version}; upgrade its machines to {Member.Version} first");
        var upgraded = member.With(settings.ApplyTo(member.Cluster.Spec.On(member.Machine with { Version = Member.Version })));
        upgraded.RequireBucketCredentials();
        await new MachineStarter(upgraded.Cluster, progress, time).PrepareAsync(cancellationToken);
        await new MachineUpgrade(member, upgraded, progress, time).RunAsync(isNewPackage: true, cancellationToken);
        if (member.Machine.IsControlPlane && settings.Version != Member.Version && settings.CompareVersion(Member.Version) >= 0)
        {
            await using var admin = member.Cluster.ConnectPatiently();
            await ClusterRecord.PublishAsync(admin, settings with { Version = Member.Version }, cancellationToken);
        }

        await upgraded.ShareAsync(progress, cancellationToken);
        await Console.Out.WriteLineAsync($"\n{member.Machine.Name} runs version {Member.Version}. The pods of the add-ons get it when they "
            + $"next start. After the last machine, you can restart them:\n  kubectl rollout restart daemonset,deployment -n kube-system",
            CancellationToken.None);
    }
}
