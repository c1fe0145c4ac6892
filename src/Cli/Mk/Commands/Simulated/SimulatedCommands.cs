using System.CommandLine;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary>Decides, before any command with <c>--state</c> runs, whether it is meant for a simulated cluster, and refuses it if it cannot
/// work there. The other commands need only a kubeconfig.</summary>
internal static class SimulatedCommands
{
    private const string Real = "a real cluster";
    private const string Faults = $"use `mk fault` for the faults of one client, `mk kill NODE`, or {Real}";
    private const string OneMachine = "it runs on this machine only; add nodes with `mk up --nodes N`, or use another --state";
    private const string NoBackups = "its store takes no backups; use `mk store snapshot save`, or copy the state folder after `mk down`";
    private const string OneMember = $"its store is a single member inside the host; use {Real}";

    /// <summary>Why a command cannot work, and what to use instead; null if it works. A row also covers the subcommands without a row.
    /// </summary>
    private static readonly Dictionary<string, string?> Obstacles = new(StringComparer.Ordinal)
    {
        ["up"] = null,
        ["down"] = null,
        ["status"] = null,
        ["watch"] = null,
        ["console"] = null,
        ["doctor"] = null,
        ["logs"] = null,
        ["certs"] = null,
        ["kubeconfig"] = null,
        ["kill"] = null,
        ["stop"] = null,
        ["start"] = null,
        ["pause"] = null,
        ["resume"] = null,
        ["ended"] = null,
        ["store"] = null,
        ["store members add"] = OneMember,
        ["store members remove"] = OneMember,
        ["store members promote"] = OneMember,
        ["store members update"] = OneMember,
        ["store move-leader"] = OneMember,
        ["store recover"] = OneMember,
        ["store snapshot restore"] = "its store runs inside the host; to keep a state, copy the state folder after `mk down`",
        ["store backups"] = NoBackups,
        ["store drill"] = NoBackups,
        ["ssh"] = "its nodes have no processes and no files; use `mk describe node NAME`, or `mk logs host`",
        ["shutdown"] = "its nodes have no kubelet to shut down; use `mk drain NODE`, or `mk kill NODE`",
        ["trace"] = $"it records no changes; use `mk events`, or {Real}",
        ["image"] = "its nodes pull no images, so pods can name any image without loading it",
        ["cut"] = $"its components are in one process, with no network between them; {Faults}",
        ["heal"] = "it has no cuts or disk faults; use `mk start NODE` for a dead node, and `mk fault` for the faults of a client",
        ["fill-disk"] = $"its store has no disk of its own; {Faults}",
        ["slow-disk"] = $"its store has no disk of its own; {Faults}",
        ["drill"] = $"drills break separate processes, and measure real pods; {Faults}",
        ["chaos"] = $"drills break separate processes, and measure real pods; {Faults}",
        ["mystery"] = $"mysteries break separate processes and real pods; use {Real}",
        ["mystery list"] = null,
        ["init"] = OneMachine,
        ["join"] = OneMachine,
        ["leave"] = OneMachine,
        ["reset"] = OneMachine,
        ["token"] = OneMachine,
        ["prepare"] = OneMachine,
        ["upgrade"] = "it has no processes to replace one by one; run `mk down`, and then `mk up` of the new version",
    };

    /// <summary>With one of these, a command is about another store or cluster.</summary>
    private static readonly string[] Elsewhere = ["--endpoints", "--data-dir", "--backup-dir", "--backup-url", "--compose"];

    /// <param name="name">The words after <c>mk</c>, such as <c>drill run</c>.</param>
    /// <returns>Whether the command is meant for a simulated cluster, and therefore needs no root.</returns>
    /// <exception cref="CommandException">It is, and cannot work there.</exception>
    public static bool Admit(ParseResult parsed, string name)
    {
        var options = parsed.CommandResult.Command.Options;
        if (options.FirstOrDefault(o => o.Name == "--state") is not Option<string?> state) return false;
        if (options.Any(o => Elsewhere.Contains(o.Name) && parsed.GetResult(o) is { Implicit: false })) return false;
        var (named, asked) = (ClusterPaths.Named(parsed.GetValue(state)), Asked(parsed));
        if (named is null && name is ("init" or "join")) return false;
        if (named is null && asked is null && name != "logs") NameChoice(DefaultFolders.Current(), name, parsed);
        var paths = PathsOf(parsed, parsed.GetValue(state));
        var exists = SimulatedFolder.HasCluster(paths);
        if (exists || asked == true) Installation.OmitSudo();
        if (!exists) return asked == true;
        if (ObstacleOf(name) is { } obstacle)
            throw new CommandException($"\"{name}\" does not work on the simulated cluster in {paths.Root}: {obstacle}");
        return Installation.NeedsRoot(name) && SimulatedFolder.IsOfAnotherUser(paths)
            ? throw new CommandException($"the simulated cluster in {paths.Root} belongs to another user; run this without sudo")
            : true;
    }

    /// <summary>The value of <c>--simulated</c>; null if the command line has none.</summary>
    public static bool? Asked(ParseResult parsed) =>
        parsed.CommandResult.Command.Options.FirstOrDefault(o => o.Name == SimulatedOptions.Flag) is Option<bool?> option
            ? parsed.GetValue(option)
            : null;

    /// <summary>The state folder that a command means. <c>--simulated</c> chooses between the default ones.</summary>
    public static ClusterPaths PathsOf(ParseResult parsed, string? state) => ClusterPaths.Named(state) ?? Asked(parsed) switch
    {
        null => DefaultFolders.Current().Chosen,
        false => DefaultFolders.Current().Real,
        true => DefaultFolders.Current().Simulated
            ?? throw new CommandException("neither XDG_STATE_HOME nor HOME is set; choose a folder with --state"),
    };

    public static bool IsRefused(string verb) => Obstacles.GetValueOrDefault(verb) is not null;

    /// <summary>Null if the command works.</summary>
    /// <exception cref="KeyNotFoundException">The command is not in the table.</exception>
    internal static string? ObstacleOf(string name) =>
        Obstacles.ContainsKey(name) || !name.Contains(' ', StringComparison.Ordinal) ? Obstacles[name]
        : ObstacleOf(name[..name.LastIndexOf(' ')]);

    /// <summary>If there are two clusters, says which one is meant. Data is never deleted on a guess.</summary>
    internal static void NameChoice(DefaultFolders folders, string name, ParseResult parsed)
    {
        if (!folders.HasBoth) return;
        var (real, simulated) = (folders.Real.Root, Installation.Quote(folders.Simulated!.Root));
        if (name == "down" && parsed.GetValue<bool>("--wipe"))
            throw new CommandException(
                $"there are two clusters; add --state {real} for the real one, or --state {simulated} for the simulated one");
        Console.Error.WriteLine($"Note: this is the real cluster in {real}. For the simulated one, add --state {simulated}");
    }
}
