using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;

/// <summary>The changes of the ControllerRevisions of a DaemonSet or StatefulSet, which contain its earlier templates.</summary>
/// <param name="Current">The revision of the current template.</param>
/// <param name="Create">The current revision if it does not exist yet.</param>
/// <param name="Update">The current revision with a higher number if the template was reverted to an older one.</param>
/// <param name="Delete">The oldest revisions beyond the history limit.</param>
public sealed record RevisionPlan(ControllerRevision Current, ControllerRevision? Create, ControllerRevision? Update,
    IReadOnlyList<ControllerRevision> Delete)
{
    /// <param name="hashLabel">The label that contains the revision of a pod.</param>
    /// <param name="limit">How many unused revisions are kept. All are kept if it is negative.</param>
    /// <param name="inUse">The names of revisions that pods still have.</param>
    public static RevisionPlan For(IKubeObject owner, string kind, PodTemplateSpec template, string hashLabel,
        IReadOnlyCollection<ControllerRevision> known, int limit, int? collisions, IReadOnlySet<string> inUse)
    {
        var ordered = known.OrderBy(r => r.Revision).ThenBy(r => r.Name, StringComparer.Ordinal).ToList();
        var highest = ordered.Count == 0 ? 0 : ordered[^1].Revision;
        var same = LastWith(template, ordered);
        var current = same is null
            ? New(owner, kind, template, hashLabel, highest + 1, collisions)
            : same.Revision == highest ? same : same with { Revision = highest + 1 };
        var idle = ordered.Where(r => limit >= 0 && r.Name != current.Name && !inUse.Contains(r.Name)).ToList();
        return new RevisionPlan(current, same is null ? current : null,
            same is not null && !ReferenceEquals(same, current) ? current : null, [.. idle.Take(Math.Max(0, idle.Count - limit))]);
    }

    /// <summary>Users can write any data, and decoding it takes hundreds of bytes for each value. So a revision is skipped if it has far
    /// more values than the template. The margin is for the zero values that other writers include.</summary>
    private static ControllerRevision? LastWith(PodTemplateSpec template, List<ControllerRevision> revisions)
    {
        var most = (2 * JsonValues.Count(ApiJson.Serialize(template))) + 1000;
        return revisions.FindLast(r => r.Data is { ValueKind: JsonValueKind.Object } data
            && !JsonValues.Exceed(JsonMarshal.GetRawUtf8Value(data), most) && TemplateFingerprint.Holds(r, template));
    }

    private static ControllerRevision New(IKubeObject owner, string kind, PodTemplateSpec template, string hashLabel, long number,
        int? collisions)
    {
        var hash = TemplateFingerprint.Hash(template, collisions);
        return new ControllerRevision
        {
            ApiVersion = "apps/v1",
            Kind = "ControllerRevision",
            Metadata = new ObjectMeta
            {
                Name = $"{owner.Name}-{hash}",
                Namespace = owner.Namespace,
                Labels = new Dictionary<string, string>(template.Metadata?.Labels ?? new Dictionary<string, string>(),
                    StringComparer.Ordinal)
                {
                    [hashLabel] = hashLabel == "controller-revision-hash" && kind == "StatefulSet"
                        ? $"{owner.Name}-{hash}"
                        : hash
                },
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
