using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Cli.Mk.Commands.Nodes;
using MiniKube.Cli.Mk.Commands.Store;
using MiniKube.Cli.Mk.Commands.Verbs;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>Every command of <c>mk</c>, one line each.</summary>
public static class CommandTree
{
    public static RootCommand Build(TimeProvider time)
    {
        var root = new RootCommand("MiniKube: a small distributed Kubernetes. The source tree also has the commands test, bench, simulate, fuzz and package.")
        {
            UpCommand.Build(time),
            DownCommand.Build(time),
            InitCommand.Build(time),
            JoinCommand.Build(time),
            LeaveCommand.Build(time),
            ResetCommand.Build(time),
            TokenCommand.Build(time),
            KubeconfigCommand.Build(time),
            UpgradeCommand.Build(time),
            UpgradeCommand.Prepare(time),
            EnvtestCommand.Build(),
            StatusCommand.Build(time),
            DoctorCommand.Build(time),
            DrillCommand.Build(time),
            DrillCommand.Chaos(time),
            MysteryCommand.Build(time),
            Faults.FaultCommand.Build(),
            CertsCommand.Build(time),
            WatchCommand.Build(time),
            ConsoleCommand.Build(time),
            TraceCommand.Build(time),
            ImageCommand.Build(time),
            SshCommand.Build(time),
            ShutdownCommand.Build(time),
            CrictlCommand.Build(time),
            SystemdCommands.Systemctl(time),
            SystemdCommands.Journalctl(time),
            StoreCommands.Build(time),
            GetCommand.Build(time),
            DiffCommand.Build(time),
            DescribeCommand.Build(time),
            ApplyCommand.Build(time),
            CreateCommand.Build(),
            DeleteCommand.Build(time),
            LogsCommand.Build(time),
            ExecCommand.Build(),
            Verbs.Running.RunCommand.Build(time),
            Verbs.Creating.ExposeCommand.Build(),
            Verbs.Creating.AutoscaleCommand.Build(),
            Verbs.Changing.SetImageCommand.Build(),
            Verbs.Changing.PatchCommand.Build(),
            Verbs.Changing.EditCommand.Build(),
            Verbs.Forwarding.PortForwardCommand.Build(),
            TopCommand.Build(),
            EventsCommand.Build(time),
            ScaleCommand.Build(),
            RolloutCommand.Build(time),
            WaitCommand.Build(time),
            MetadataCommands.Label(),
            MetadataCommands.Annotate(),
            NodeCommands.Taint(),
            NodeCommands.Cordon(),
            NodeCommands.Uncordon(),
            DrainCommand.Build(time),
            InformationCommands.ApiResources(),
            InformationCommands.Auth(),
            InformationCommands.ApiVersions(),
            ConfigCommands.Build(),
            VersionCommand.Build(),
            VersionCommand.ClusterInfo(),
            Completion.CompletionCommand.Build(),
        };
        foreach (var command in ProcessCommands.Build(time).Concat(FaultCommands.Build(time))) root.Add(command);
        return root;
    }
}
