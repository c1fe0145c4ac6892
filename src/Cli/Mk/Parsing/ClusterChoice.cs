using System.CommandLine;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Finds the state folder that a command line means.</summary>
internal static class ClusterChoice
{
    public const string SimulatedFlag = "--simulated";

    /// <summary>With one of these, a command is about another store or cluster.</summary>
    private static readonly string[] Elsewhere = ["--endpoints", "--data-dir", "--backup-dir", "--backup-url", "--compose"];

    /// <summary>Prints a note if the command line could also mean another cluster.</summary>
    /// <returns>Null if the command line is not about a state folder.</returns>
    public static ClusterPaths? Find(ParseResult parsed)
    {
        var (options, name) = (parsed.CommandResult.Command.Options, parsed.CommandResult.Command.FullName());
        if (options.FirstOrDefault(o => o.Name == "--state") is not Option<string?> state) return null;
        if (options.Any(o => Elsewhere.Contains(o.Name) && parsed.GetResult(o) is { Implicit: false })) return null;
        if (ClusterPaths.Named(parsed.GetValue(state)) is { } named) return named;
        if (name is "init" or "join") return DefaultFolders.Current().Real;
        if (Asked(parsed) is null && name != "logs") NameChoice(DefaultFolders.Current(), name, parsed);
        return PathsOf(parsed, null);
    }

    /// <summary>The state folder with whose identity a command acts, which it also does with another bucket. Null if there is none.
    /// </summary>
    public static ClusterPaths? FindActor(ParseResult parsed) =>
        ActorOption(parsed) is { } state ? PathsOf(parsed, parsed.GetValue(state)) : null;

    /// <summary>Whether the command acts with a state folder that the command line does not name.</summary>
    public static bool UsesDefault(ParseResult parsed) => ActorOption(parsed) is { } state && parsed.GetValue(state) is null;

    /// <summary>The value of <c>--simulated</c>; null if the command line has none.</summary>
    public static bool? Asked(ParseResult parsed) =>
        parsed.CommandResult.Command.Options.FirstOrDefault(o => o.Name == SimulatedFlag) is Option<bool?> option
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

    private static Option<string?>? ActorOption(ParseResult parsed) => parsed.CommandResult.Command.Options is var options
        && !options.Any(o => o.Name != "--backup-url" && Elsewhere.Contains(o.Name) && parsed.GetResult(o) is { Implicit: false })
        ? options.FirstOrDefault(o => o.Name == "--state") as Option<string?>
        : null;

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
