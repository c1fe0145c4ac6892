using System.CommandLine;
using System.CommandLine.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Needs;

/// <summary>Something that a command needs, and that not every kind of cluster has.</summary>
/// <param name="Advice">Why the command cannot work on a cluster without it, and what to do instead.</param>
internal sealed record Need(ClusterFeatures Features, string Advice)
{
    /// <summary>Continues the advice with what depends on the contents of the state folder.</summary>
    public Func<ClusterPaths, string>? MoreAdvice { get; init; }

    public bool IsMetBy(ClusterKind kind) => kind.Has(Features);

    /// <param name="subject">What has the need, such as a command in quotes.</param>
    /// <exception cref="CommandException">The kind does not meet it.</exception>
    public void Check(string subject, ClusterKind kind, ClusterPaths paths)
    {
        if (IsMetBy(kind)) return;
        throw new CommandException(
            $"{subject} does not work on the {kind.Name} cluster in {paths.Root}: {Advice}{MoreAdvice?.Invoke(paths)}");
    }
}

/// <summary>When a command needs root. It never does for a kind of cluster that runs without root.</summary>
/// <param name="OnlyOn">If set, root is needed only if the state folder has a cluster with these features.</param>
/// <param name="OnlyWith">If set, root is needed only with this switch.</param>
internal sealed record RootNeed(ClusterFeatures? OnlyOn, Option<bool>? OnlyWith)
{
    public bool IsUnconditional => OnlyOn is null && OnlyWith is null;

    /// <param name="kind">Null if there is no cluster that this user can read.</param>
    public bool AppliesTo(ClusterKind? kind) => kind is null ? OnlyOn is null : kind.NeedsRoot && kind.Has(OnlyOn ?? ClusterFeatures.None);

    public bool AppliesTo(ClusterKind? kind, CommandResult given) => AppliesTo(kind) && (OnlyWith is null || given.GetValue(OnlyWith));
}
