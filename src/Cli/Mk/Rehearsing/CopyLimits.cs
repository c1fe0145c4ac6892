using MiniKube.Machinery.Api.Rules;
using static System.FormattableString;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>What a rehearsal cannot show of the real cluster. The two answers name it. Pure.</summary>
internal sealed record CopyLimits
{
    /// <summary>The beginnings of two remarks. A saved copy keeps its remarks, so they also tell these limits later.</summary>
    public const string CutOff = "The dump is cut off", HasNo = "The dump has no";

    private const string Budgets = "PodDisruptionBudget";

    /// <summary>The kinds whose lack changes most verdicts.</summary>
    private static readonly string[] NamedFirst = [Budgets, "StatefulSet", "ReplicaSet", "PersistentVolume", "PersistentVolumeClaim"];

    /// <inheritdoc cref="ClusterCopy.Unread"/>
    public IReadOnlyCollection<string> Unread { get; init; } = [];

    /// <inheritdoc cref="ClusterCopy.Remarks"/>
    public IReadOnlyList<string> Remarks { get; init; } = [];

    public int ReadyNodes { get; init; }

    public int NotReadyNodes { get; init; }

    /// <summary>Whether the user has chosen the losses, so that they are no sample.</summary>
    public bool HasChosenLosses { get; init; }

    public bool LacksBudgets => Unread.Contains(Budgets);

    public bool IsSample => ReadyNodes > FaultPlan.MaxNodes;

    public static CopyLimits Of(ClusterCopy copy) => new()
    {
        Unread = copy.Unread,
        Remarks = copy.Remarks,
        ReadyNodes = copy.Nodes.Count(node => node.IsReady),
        NotReadyNodes = copy.Nodes.Count(node => !node.IsReady),
    };

    public IEnumerable<string> Clauses(bool isOfUpgrade)
    {
        if (IsSample && (isOfUpgrade || !HasChosenLosses))
            yield return Invariant($"only a sample of {FaultPlan.MaxNodes} of {ReadyNodes} nodes was tried");
        if (HasRemark(CutOff)) yield return "the dump is cut off";
        if (isOfUpgrade && HasRemark($"{HasNo} {Budgets}")) yield return $"the dump has no {Budgets}s";

        var kinds = NamedFirst.Intersect(Unread).Union(Unread).Select(Plural).Distinct().ToList();
        if (kinds.Count > 0) yield return $"the copy lacks {RehearsalText.Listed(kinds)}";
    }

    private static string Plural(string kind) =>
        ClusterCopy.WebhookKinds.Contains(kind) ? "webhooks" : kind.EndsWith('s') ? $"{kind}es" : $"{kind}s";

    private bool HasRemark(string start) => Remarks.Any(remark => remark.StartsWith(start, StringComparison.Ordinal));
}
