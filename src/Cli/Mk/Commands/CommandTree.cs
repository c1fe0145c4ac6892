using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Cli.Mk.Commands.Nodes;
using MiniKube.Cli.Mk.Commands.Store;
using MiniKube.Cli.Mk.Commands.Verbs;
using MiniKube.Cli.Mk.Help;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>Every command of <c>mk</c>, one line each, with its section in the help.</summary>
public static class CommandTree
{
    public static RootCommand Build(TimeProvider time, KindTable kinds) =>
        new GroupedCommands("MiniKube: a small distributed Kubernetes.", kinds)
        {
            { CommandGroup.Cluster, UpCommand.Build(time) },
            { CommandGroup.Cluster, DownCommand.Build(time) },
            { CommandGroup.Machines, InitCommand.Build(time) },
            { CommandGroup.Machines, JoinCommand.Build(time) },
            { CommandGroup.Machines, LeaveCommand.Build(time) },
            { CommandGroup.Machines, ResetCommand.Build(time) },
            { CommandGroup.Machines, TokenCommand.Build(time) },
            { CommandGroup.Machines, KubeconfigCommand.Build(time) },
            { CommandGroup.Machines, UpgradeCommand.Build(time) },
            UpgradeCommand.Prepare(time),
            { CommandGroup.Cluster, EnvtestCommand.Build() },
            { CommandGroup.Cluster, LocalCommand.Build() },
            { CommandGroup.Cluster, StatusCommand.Build(time) },
            { CommandGroup.Troubleshooting, DoctorCommand.Build(time) },
            { CommandGroup.Practice, DrillCommand.Build(time) },
            { CommandGroup.Practice, DrillCommand.Chaos(time) },
            { CommandGroup.Practice, MysteryCommand.Build(time) },
            { CommandGroup.Faults, ExploreCommand.Build(time) },
            { CommandGroup.Faults, RehearseCommand.Build(time) },
            { CommandGroup.Faults, Faults.FaultCommand.Build() },
            { CommandGroup.Management, CertsCommand.Build(time) },
            { CommandGroup.Cluster, WatchCommand.Build(time) },
            { CommandGroup.Cluster, ConsoleCommand.Build(time) },
            { CommandGroup.Troubleshooting, TraceCommand.Build(time) },
            { CommandGroup.Cluster, ImageCommand.Build(time) },
            { CommandGroup.Troubleshooting, SshCommand.Build(time) },
            { CommandGroup.Faults, ShutdownCommand.Build(time) },
            { CommandGroup.NodeShell, CrictlCommand.Build(time) },
            { CommandGroup.NodeShell, SystemdCommands.Systemctl(time) },
            { CommandGroup.NodeShell, SystemdCommands.Journalctl(time) },
            { CommandGroup.Management, StoreCommands.Build(time) },
            { CommandGroup.Basic, Verbs.Getting.GetCommand.Build(time) },
            { CommandGroup.Basic, Verbs.Explaining.ExplainCommand.Build() },
            { CommandGroup.Advanced, DiffCommand.Build(time) },
            { CommandGroup.Troubleshooting, DescribeCommand.Build(time) },
            { CommandGroup.Advanced, ApplyCommand.Build(time) },
            { CommandGroup.Basic, CreateCommand.Build() },
            { CommandGroup.Basic, DeleteCommand.Build(time) },
            { CommandGroup.Troubleshooting, LogsCommand.Build(time) },
            { CommandGroup.Troubleshooting, ExecCommand.Build() },
            { CommandGroup.Troubleshooting, Verbs.Debugging.DebugCommand.Build() },
            { CommandGroup.Basic, Verbs.Running.RunCommand.Build(time) },
            { CommandGroup.Basic, Verbs.Creating.ExposeCommand.Build() },
            { CommandGroup.Deploy, Verbs.Creating.AutoscaleCommand.Build() },
            { CommandGroup.Basic, Verbs.Changing.SetCommand.Build() },
            { CommandGroup.Advanced, Verbs.Changing.PatchCommand.Build() },
            { CommandGroup.Advanced, ReplaceCommand.Build(time) },
            { CommandGroup.Basic, Verbs.Changing.EditCommand.Build() },
            { CommandGroup.Troubleshooting, Verbs.Forwarding.PortForwardCommand.Build() },
            { CommandGroup.Management, TopCommand.Build() },
            { CommandGroup.Troubleshooting, EventsCommand.Build(time) },
            { CommandGroup.Deploy, ScaleCommand.Build() },
            { CommandGroup.Deploy, Verbs.Rollouts.RolloutCommand.Build(time) },
            { CommandGroup.Advanced, Verbs.Waiting.WaitCommand.Build(time) },
            { CommandGroup.Settings, MetadataCommands.Label() },
            { CommandGroup.Settings, MetadataCommands.Annotate() },
            { CommandGroup.Management, TaintCommand.Build() },
            { CommandGroup.Management, NodeCommands.Cordon() },
            { CommandGroup.Management, NodeCommands.Uncordon() },
            { CommandGroup.Management, DrainCommand.Build(time) },
            { CommandGroup.Management, CertificateCommand.Build(time) },
            { CommandGroup.Other, InformationCommands.ApiResources() },
            { CommandGroup.Troubleshooting, InformationCommands.Auth() },
            { CommandGroup.Other, InformationCommands.ApiVersions() },
            { CommandGroup.Other, ConfigCommands.Build() },
            { CommandGroup.Other, VersionCommand.Build() },
            { CommandGroup.Management, VersionCommand.ClusterInfo() },
            { CommandGroup.Settings, Completion.CompletionCommand.Build() },
            { CommandGroup.Faults, ProcessCommands.Build(time) },
            { CommandGroup.Faults, FaultCommands.Build(time) },
        };
}
