using System.CommandLine;
using System.Runtime.CompilerServices;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Needs;

/// <summary>Lets a command declare what it needs. <see cref="Admission"/>, help, completion and the manual read the declarations.</summary>
internal static class CommandNeeds
{
    private static readonly ConditionalWeakTable<Command, Need[]> OfCluster = [];
    private static readonly ConditionalWeakTable<Command, RootNeed> OfRoot = [];

    /// <summary>Also applies to the subcommands that declare nothing. The first need that is not met explains the refusal.</summary>
    public static Command Requires(this Command command, params Need[] needs)
    {
        OfCluster.Add(command, needs);
        return command;
    }

    /// <summary>Declares that the command works in every kind of cluster.</summary>
    public static Command WorksEverywhere(this Command command) => command.Requires();

    /// <summary>Applies to this command alone. See <see cref="RootNeed"/> for the conditions.</summary>
    public static Command RequiresRoot(this Command command, ClusterFeatures? onlyOn = null, Option<bool>? onlyWith = null)
    {
        OfRoot.Add(command, new RootNeed(onlyOn, onlyWith));
        return command;
    }

    /// <summary>Null if neither the command nor a parent has declared anything.</summary>
    public static IReadOnlyList<Need>? DeclaredNeeds(this Command command) =>
        command.Lineage().Select(c => OfCluster.TryGetValue(c, out var needs) ? needs : null).FirstOrDefault(needs => needs is not null);

    public static RootNeed? DeclaredRoot(this Command command) => OfRoot.TryGetValue(command, out var need) ? need : null;

    public static bool WorksIn(this Command command, ClusterKind kind) => command.DeclaredNeeds()?.All(need => need.IsMetBy(kind)) ?? true;
}
