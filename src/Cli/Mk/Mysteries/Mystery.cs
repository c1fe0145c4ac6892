using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Mysteries;

internal enum Grade
{
    Easy,
    Medium,
    Hard,
}

/// <summary>Everything that a mystery tells the learner. Backticks enclose code.</summary>
internal sealed record Story
{
    /// <summary>What a user would report. It names the symptom and where it shows, but not the cause.</summary>
    public required string Report { get; init => field = value.ReplaceLineEndings(" "); }

    /// <summary>From vague to exact.</summary>
    public required IReadOnlyList<string> Hints { get; init; }

    public required string Cause { get; init => field = value.ReplaceLineEndings(" "); }

    /// <summary>Shell commands that lead to the cause. They change nothing, and succeed while the cluster is broken.</summary>
    public required IReadOnlyList<string> Investigation { get; init; }

    /// <summary>Shell commands that solve the mystery.</summary>
    public required IReadOnlyList<string> Repair { get; init; }
}

/// <summary>An outage with a hidden cause. Each step may run in another process, so a mystery keeps no state of its own.</summary>
/// <param name="name">Like the title, it must not give the cause away.</param>
internal abstract class Mystery(string name, Grade grade, string title)
{
    public string Name => name;

    public Grade Grade => grade;

    public string Title => title;

    public abstract Story Tell(Cast cast);

    /// <summary>What the cluster lacks, with the command that helps; null if nothing. It follows the word "needs".</summary>
    public virtual string? Needs(ClusterSpec spec) => null;

    /// <summary>The nodes among which the victim is drawn. If there are none, the mystery is refused.</summary>
    /// <param name="nodes">The nodes that accept new pods.</param>
    /// <param name="pods">The pods of each node.</param>
    public virtual IEnumerable<Node> Victims(IReadOnlyList<Node> nodes, ILookup<string?, Pod> pods) => nodes;

    /// <summary>Breaks the cluster, and returns when the symptom is visible. The namespace exists already.</summary>
    public abstract Task BreakAsync(Scene scene);

    /// <summary>Why the mystery is not solved, as one of <see cref="Reasons"/>; null if it is.</summary>
    public abstract Task<string?> CheckAsync(Scene scene);

    /// <summary>Undoes the changes to files and cgroups. It must work after any part of <see cref="BreakAsync"/> or of a repair, more
    /// than once, and without the API. Stopped processes and <see cref="LocalCluster.Faults"/> are left to the caller.</summary>
    public virtual Task RestoreMachineAsync(Scene scene) => Task.CompletedTask;

    /// <summary>The same for changes to objects, with the API. The objects that the scene has created are left to the caller.</summary>
    public virtual Task RestoreObjectsAsync(Scene scene) => Task.CompletedTask;

    /// <summary>The same for what can be restored only when the pods of the mystery are gone.</summary>
    public virtual void RestoreAfterPods(Scene scene)
    {
    }
}

/// <summary>Why a check fails. All mysteries share these, so that a reason does not give a cause away.</summary>
internal static class Reasons
{
    public const string Symptom = "What was reported still happens. If you have just repaired it, give the cluster a moment.";
    public const string Removed = "Something that the team needs was deleted, scaled down or replaced. Hiding a problem does not mend it.";
    public const string Weakened = "A safeguard was removed or weakened too much. Find a repair that keeps it.";
    public const string Cause = "The symptom is gone for now, but its cause is not fully mended.";
    public const string Damaged = "The repair has also removed something that running pods still need.";

    public static string? Unless(bool holds, string reason) => holds ? null : reason;
}
