using System.CommandLine;
using System.CommandLine.Help;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Help;

/// <summary>The sections of <c>mk help</c>, in their order. The verbs of kubectl are in the sections that kubectl has for them.</summary>
internal enum CommandGroup
{
    Cluster,
    Basic,
    Deploy,
    Management,
    Machines,
    Troubleshooting,
    Faults,
    Practice,
    Advanced,
    Settings,
    NodeShell,
    Other,
}

/// <summary>A root command whose help lists the commands in groups.</summary>
internal sealed class GroupedCommands : RootWithKinds
{
    private readonly List<(CommandGroup Group, Command Command)> _grouped = [];

    public GroupedCommands(string description, KindTable kinds)
        : base(description, kinds)
    {
        var help = Options.OfType<HelpOption>().Single();
        help.Action = new HelpPrinter((HelpAction)help.Action!);
    }

    /// <summary>Includes hidden commands.</summary>
    public IEnumerable<IGrouping<CommandGroup, Command>> Groups => _grouped.GroupBy(c => c.Group, c => c.Command).OrderBy(g => g.Key);

    public static string TitleOf(CommandGroup group) => group switch
    {
        CommandGroup.Management => "Cluster Management Commands",
        CommandGroup.Machines => "Machine Commands",
        CommandGroup.Troubleshooting => "Troubleshooting and Debugging Commands",
        CommandGroup.Faults => "Fault Commands",
        CommandGroup.NodeShell => "Node Shell Commands",
        _ => $"{group} Commands",
    };

    public void Add(CommandGroup group, params IEnumerable<Command> commands)
    {
        foreach (var command in commands)
        {
            _grouped.Add((group, command));
            Subcommands.Add(command);
        }
    }
}
