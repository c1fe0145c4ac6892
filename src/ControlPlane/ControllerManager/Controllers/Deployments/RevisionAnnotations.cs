using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>The annotations of a Deployment and its ReplicaSets with revisions and sizes.</summary>
public static class RevisionAnnotations
{
    public const string Revision = "deployment.kubernetes.io/revision";
    public const string History = "deployment.kubernetes.io/revision-history";
    public const string DesiredReplicas = "deployment.kubernetes.io/desired-replicas";
    public const string MaxReplicas = "deployment.kubernetes.io/max-replicas";
    public const string RollbackTo = "deprecated.deployment.rollback.to";

    private const int MaxHistoryLength = 2000;

    /// <summary>Annotations that are not copied to ReplicaSets.</summary>
    private static readonly HashSet<string> Own = new(StringComparer.Ordinal)
    {
        WellKnownLabels.LastApplied, Revision, History, DesiredReplicas, MaxReplicas, RollbackTo,
    };

    /// <summary>0 if the ReplicaSet has none.</summary>
    public static long RevisionOf(IKubeObject o) => NumberOf(o, Revision) ?? 0;

    public static long? NumberOf(IKubeObject o, string annotation) =>
        o.Annotations.TryGetValue(annotation, out var text)
            && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;

    /// <summary>The annotations of the ReplicaSet of the current revision.</summary>
    public static IReadOnlyDictionary<string, string> ForCurrent(Deployment deployment, ReplicaSet set, long revision)
    {
        var annotations = new Dictionary<string, string>(set.Annotations, StringComparer.Ordinal);
        foreach (var (key, value) in deployment.Annotations)
        {
            if (!Own.Contains(key)) annotations[key] = value;
        }
        var had = RevisionOf(set);
        if (had >= revision) return annotations;
        annotations[Revision] = revision.ToString(CultureInfo.InvariantCulture);
        if (had == 0) return annotations;
        // The template is used again, under a new revision. The old revision is recorded, so that an undo to it still works.
        var history = annotations.GetValueOrDefault(History, "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Append(had.ToString(CultureInfo.InvariantCulture));
        var text = string.Join(',', history);
        while (text.Length > MaxHistoryLength) text = text[(text.IndexOf(',') + 1)..];
        annotations[History] = text;
        return annotations;
    }

    /// <summary>The annotations of a Deployment that returns to this ReplicaSet, which has kept those of its time.</summary>
    public static IReadOnlyDictionary<string, string> AfterRollback(Deployment deployment, ReplicaSet set) =>
        deployment.Annotations.Where(own => Own.Contains(own.Key)).Concat(set.Annotations.Where(kept => !Own.Contains(kept.Key)))
            .ToDictionary(StringComparer.Ordinal);

    public static IReadOnlyDictionary<string, string> WithSize(IReadOnlyDictionary<string, string> annotations, int desired, int max) =>
        new Dictionary<string, string>(annotations, StringComparer.Ordinal)
        {
            [DesiredReplicas] = desired.ToString(CultureInfo.InvariantCulture),
            [MaxReplicas] = max.ToString(CultureInfo.InvariantCulture),
        };

    public static bool Same(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
        a.Count == b.Count && a.All(p => b.TryGetValue(p.Key, out var value) && value == p.Value);
}
