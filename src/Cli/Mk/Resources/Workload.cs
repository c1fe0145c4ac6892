using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>What Deployments, StatefulSets and DaemonSets have in common for <c>mk rollout</c>.</summary>
internal sealed record Workload(IKubeObject Item, PodTemplateSpec? Template, RolloutStatus Status)
{
    public const string ChangeCause = "kubernetes.io/change-cause";
    public const string Revision = "deployment.kubernetes.io/revision";

    private static readonly RolloutStatus OnDelete =
        new("rollout status is only available for RollingUpdate strategy type", HasFailed: true);

    public bool IsPaused => Item is Deployment { Spec.Paused: true };

    /// <returns>Null if the object is of a kind without rollouts.</returns>
    public static Workload? Of(ResourceType type, JsonObject item) => (type.Group, type.Kind) switch
    {
        ("apps", "Deployment") => Of(ApiJson.FromDocument<Deployment>(item)),
        ("apps", "StatefulSet") => Of(ApiJson.FromDocument<StatefulSet>(item)),
        ("apps", "DaemonSet") => Of(ApiJson.FromDocument<DaemonSet>(item)),
        _ => null,
    };

    /// <summary>The oldest revision comes first.</summary>
    public async Task<IReadOnlyList<WorkloadRevision>> HistoryAsync(ApiSession session, CancellationToken cancellationToken)
    {
        var revisions = Item is Deployment deployment
            ? (await OwnedObjects.ReplicaSetsAsync(session, deployment, cancellationToken))
                .Select(s => new WorkloadRevision(s, Number(s), s.Spec?.Template ?? new()))
            : (await OwnedObjects.RevisionsAsync(session, Item, cancellationToken))
                .Select(r => new WorkloadRevision(r, r.Revision, r.Template() ?? new()));
        return [.. revisions.OrderBy(r => r.Number)];
    }

    private static Workload Of(Deployment deployment) => new(deployment, deployment.Spec?.Template, RolloutStatus.Of(deployment));

    private static Workload Of(StatefulSet set) =>
        new(set, set.Spec?.Template, set.Spec?.UpdateStrategy?.Type == "OnDelete" ? OnDelete : RolloutStatus.Of(set));

    private static Workload Of(DaemonSet set) =>
        new(set, set.Spec?.Template, set.Spec?.UpdateStrategy?.Type == "OnDelete" ? OnDelete : RolloutStatus.Of(set));

    private static long Number(ReplicaSet set) =>
        long.TryParse(set.Annotations.GetValueOrDefault(Revision), CultureInfo.InvariantCulture, out var number) ? number : 0;
}

/// <param name="Item">A ReplicaSet or a ControllerRevision.</param>
internal sealed record WorkloadRevision(IKubeObject Item, long Number, PodTemplateSpec Template)
{
    public string? Cause => Item.Annotations.GetValueOrDefault(Workload.ChangeCause) is { Length: > 0 } cause ? cause : null;

    /// <summary>The history of a Deployment shows the cause among the annotations of the template.</summary>
    public PodTemplateSpec TemplateWithCause => Item is not ReplicaSet || Cause is not { } cause ? Template : Template with
    {
        Metadata = (Template.Metadata ?? new()) with
        {
            Annotations = new Dictionary<string, string>(Template.Metadata?.Annotations ?? Enumerable.Empty<KeyValuePair<string, string>>())
            {
                [Workload.ChangeCause] = cause,
            },
        },
    };
}
