using System.CommandLine;
using System.Runtime.InteropServices;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Needs;

/// <summary>Checks what a command has declared, before it runs.</summary>
internal static partial class Admission
{
    /// <summary>The user of a cluster must be able to read the records of its processes, and pods the files of their images.</summary>
    private const uint UsualUmask = 0b000_010_010;

    /// <summary>Does nothing if the command line asks for help.</summary>
    /// <exception cref="CommandException">A value is blank, or the command needs root, or does not work in this kind of cluster or on
    /// this machine.</exception>
    public static void Admit(ParseResult parsed, string[] args, bool isRoot)
    {
        if (parsed.Action != parsed.CommandResult.Command.Action) return;
        BlankValues.Refuse(parsed, args, Environment.GetEnvironmentVariable(BlankValues.StateVariable));
        CheckRoot(parsed, CheckCluster(parsed), args, isRoot);
        MemberProof.Require(parsed);
    }

    private static void CheckRoot(ParseResult parsed, ClusterKind? kind, string[] args, bool isRoot)
    {
        var command = parsed.CommandResult.Command;
        if (command.DeclaredRoot() is not { } root || !root.AppliesTo(kind, parsed.CommandResult)) return;
        if (!isRoot)
        {
            throw new CommandException(
                $"this command needs root; run: {Installation.RootCommand} {string.Join(' ', args.Select(Installation.Quote))}"
                + (command.Options.Any(o => o.Name == ClusterChoice.SimulatedFlag)
                    ? "\nFor a cluster with simulated nodes, which needs no root, run: mk up --simulated"
                    : ""));
        }

        if (root.IsUnconditional) _ = Umask(UsualUmask);
    }

    /// <returns>The kind of cluster that the command line is about; null if that is not known.</returns>
    /// <exception cref="CommandException">The command does not work there.</exception>
    public static ClusterKind? CheckCluster(ParseResult parsed)
    {
        if (ClusterChoice.Find(parsed) is not { } paths) return null;
        var (command, saved) = (parsed.CommandResult.Command, KindIn(paths, parsed.Kinds));
        var kind = ClusterChoice.Asked(parsed) == true ? parsed.Kinds.Of(new SimulationSpec().ToCluster()) : saved;
        if (kind is { NeedsRoot: false }) Installation.OmitSudo();
        if (saved is null) return kind;
        foreach (var need in command.DeclaredNeeds() ?? []) need.Check($"\"{command.FullName()}\"", saved, paths);
        return !saved.NeedsRoot && command.DeclaredRoot() is not null && SimulatedFolder.IsOfAnotherUser(paths)
            ? throw new CommandException($"the {saved.Name} cluster in {paths.Root} belongs to another user; run this without sudo")
            : kind;
    }

    /// <summary>Null if the folder has no cluster that this user can read.</summary>
    public static ClusterKind? KindIn(ClusterPaths paths, KindTable kinds) => SpecIn(paths) is { } spec ? kinds.Of(spec) : null;

    /// <inheritdoc cref="KindIn"/>
    public static ClusterSpec? SpecIn(ClusterPaths paths)
    {
        try
        {
            return ClusterSpec.Load(paths);
        }
        catch (Exception e) when (e is ClusterException or IOException)
        {
            return null; // The command reports this if it needs the file.
        }
    }

    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial uint Umask(uint mask);
}
