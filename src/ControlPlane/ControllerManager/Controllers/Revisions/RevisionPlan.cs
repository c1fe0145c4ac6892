using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;

/// <summary>The changes of the ControllerRevisions of a DaemonSet or StatefulSet, which contain its earlier templates.</summary>
/// <param name="Current">The revision of the current template.</param>
/// <param name="Create">The current revision if it does not exist yet.</param>
/// <param name="Update">The revisions that get a missing label, or a higher number because the template was reverted to them.</param>
/// <param name="Delete">The oldest revisions beyond the history limit.</param>
public sealed record RevisionPlan(ControllerRevision Current, ControllerRevision? Create, IReadOnlyList<ControllerRevision> Update,
    IReadOnlyList<ControllerRevision> Delete)
{
    /// <summary>The label with the revision of a pod: its hash for a DaemonSet, and its name for a StatefulSet.</summary>
    public const string PodLabel = "controller-revision-hash";

    private const string StatefulSetHashLabel = "controller.kubernetes.io/hash";
    private const int DefaultHistoryLimit = 10;

    /// <summary>The other revisions of a DaemonSet with the current template.</summary>
    public IReadOnlyList<ControllerRevision> Duplicates { get; private init; } = [];

    /// <summary>Revisions that are in use do not count towards the history limit. A negative limit keeps all.</summary>
    /// <param name="inUse">The names of the revisions that pods still have.</param>
    public static RevisionPlan ForStatefulSet(StatefulSet set, PodTemplateSpec template, IEnumerable<ControllerRevision> known,
        IReadOnlySet<string> inUse)
    {
        var ordered = InOrder(known);
        var same = ordered.FindLast(Holding(template));
        var next = (ordered.LastOrDefault()?.Revision ?? 0) + 1;
        var isReverted = same is not null && !ReferenceEquals(same, ordered[^1]);
        var current = isReverted ? same! with { Revision = next } : same;
        current ??= New(set, template, StatefulSetHashLabel, next, set.Status?.CollisionCount);

        var limit = set.Spec?.RevisionHistoryLimit ?? DefaultHistoryLimit;
        var history = ordered.FindAll(r => r.Name != current.Name && r.Name != set.Status?.CurrentRevision && !inUse.Contains(r.Name));
        return new RevisionPlan(current, same is null ? current : null, isReverted ? [current] : [],
            limit < 0 ? [] : [.. history.SkipLast(limit)]);
    }

    /// <summary>Old revisions that are in use count towards the history limit, but are not deleted.</summary>
    /// <param name="inUse">The hashes that pods still have.</param>
    public static RevisionPlan ForDaemonSet(DaemonSet set, PodTemplateSpec template, IEnumerable<ControllerRevision> known,
        IReadOnlySet<string> inUse)
    {
        var stored = InOrder(known);
        var isCurrent = Holding(template);
        var byCurrent = stored.ToLookup(r => isCurrent(r), r => WithHash(r, inUse));
        var same = byCurrent[true].ToList();
        var old = byCurrent[false].ToList();
        var next = (old.LastOrDefault()?.Revision ?? 0) + 1;
        var current = same.LastOrDefault() ?? New(set, template, PodLabel, next, set.Status?.CollisionCount);
        if (current.Revision < next) current = current with { Revision = next };

        var limit = set.Spec?.RevisionHistoryLimit ?? DefaultHistoryLimit;
        var expired = old.Where(r => !inUse.Contains(r.Labels[PodLabel])).Take(limit < 0 ? 0 : old.Count - limit);
        var changed = (same.Count == 0 ? old : [.. old, current]).Except<ControllerRevision>(stored, ReferenceEqualityComparer.Instance);
        return new RevisionPlan(current, same.Count == 0 ? current : null, [.. changed], [.. expired])
        {
            Duplicates = [.. same.SkipLast(1)],
        };
    }

    /// <summary>The value of <see cref="PodLabel"/> in the pods of a set that has no revisions or collisions yet.</summary>
    public static string FirstPodLabel(IKubeObject set, PodTemplateSpec template)
    {
        var revision = New(set, template, PodLabel, 1, null);
        return set is StatefulSet ? revision.Name : revision.Labels[PodLabel];
    }

    /// <summary>Users can write any data, and decoding it takes hundreds of bytes for each value. So a revision is skipped if it has far
    /// more values than the template. The margin is for the zero values that other writers include.</summary>
    internal static Predicate<ControllerRevision> Holding(PodTemplateSpec template)
    {
        var most = (2 * JsonValues.Count(ApiJson.Serialize(template))) + 1000;
        return r => r.Data is { ValueKind: JsonValueKind.Object } data
            && !JsonValues.Exceed(JsonMarshal.GetRawUtf8Value(data), most) && TemplateFingerprint.Holds(r, template);
    }

    private static List<ControllerRevision> InOrder(IEnumerable<ControllerRevision> revisions) => revisions
        .OrderBy(r => r.Revision)
        .ThenBy(r => r.Metadata?.CreationTimestamp?.Value)
        .ThenBy(r => r.Name, StringComparer.Ordinal)
        .ToList();

    /// <summary>A revision without the label gets its name as the hash, unless pods have the hash that the name ends with.</summary>
    private static ControllerRevision WithHash(ControllerRevision revision, IReadOnlySet<string> inUse)
    {
        if (revision.Labels.ContainsKey(PodLabel)) return revision;
        var suffix = revision.Name.Split('-')[^1];
        var labels = revision.Labels.ToDictionary(StringComparer.Ordinal);
        labels[PodLabel] = inUse.Contains(suffix) ? suffix : revision.Name;
        return revision with { Metadata = revision.Metadata! with { Labels = labels } };
    }

    private static ControllerRevision New(IKubeObject owner, PodTemplateSpec template, string hashLabel, long number, int? collisions)
    {
        var hash = TemplateFingerprint.Hash(template, collisions);
        var labels = template.Metadata?.Labels?.ToDictionary(StringComparer.Ordinal) ?? [];
        labels[hashLabel] = hash;
        return new ControllerRevision
        {
            ApiVersion = "apps/v1",
            Kind = "ControllerRevision",
            Metadata = new ObjectMeta
            {
                Name = $"{owner.Name}-{hash}",
                Namespace = owner.Namespace,
                Labels = labels,
                Annotations = owner.Annotations.ToDictionary(),
                OwnerReferences = [ControllerReference.To(owner)],
            },
            Data = DataOf(template),
            Revision = number,
        };
    }

    /// <summary>A patch of the owner. kubectl sends it unchanged to undo a rollout, and clients find the current revision by comparing it
    /// byte by byte with what Go writes for the owner's template: sorted keys, and <c>resources</c> even if there are none.</summary>
    private static JsonElement DataOf(PodTemplateSpec template)
    {
        var text = ApiJson.ToDocument(template);
        text["$patch"] = "replace";
        foreach (var container in TemplateFingerprint.ContainersOf(text)) container["resources"] ??= new JsonObject();
        using var data =
            JsonDocument.Parse(
                new JsonObject { ["spec"] = new JsonObject { ["template"] = TemplateFingerprint.Sorted(text) } }.ToJsonString());
        return data.RootElement.Clone();
    }
}
