using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>Creates the pods and volume claims of StatefulSets, with their stable names.</summary>
public static class StatefulPods
{
    public const string RevisionLabel = "controller-revision-hash";
    public const string NameLabel = "statefulset.kubernetes.io/pod-name";

    /// <summary>The ordinal in the name of a pod, or null if the name does not belong to the set. No two names have the same ordinal:
    /// <c>web-01</c> has none.</summary>
    public static int? OrdinalOf(StatefulSet set, IKubeObject pod) =>
        pod.Name.StartsWith(set.Name + "-", StringComparison.Ordinal)
            && int.TryParse(pod.Name.AsSpan(set.Name.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal)
            && pod.Name == $"{set.Name}-{ordinal}"
            ? ordinal
            : null;

    /// <summary>Whether the set should have a pod with this ordinal.</summary>
    public static bool IsWanted(StatefulSet set, int ordinal)
    {
        var first = set.Spec?.Ordinals?.Start ?? 0;
        return ordinal >= first && ordinal < (long)first + (set.Spec?.Replicas ?? 1);
    }

    /// <param name="template">The template of the pod's revision.</param>
    public static Pod Create(StatefulSet set, PodTemplateSpec template, string revision, int ordinal)
    {
        var name = $"{set.Name}-{ordinal}";
        var pod = PodFromTemplate.Create(template, set);
        var labels = new Dictionary<string, string>(pod.Labels, StringComparer.Ordinal)
        {
            [NameLabel] = name,
            ["apps.kubernetes.io/pod-index"] = ordinal.ToString(CultureInfo.InvariantCulture),
            [RevisionLabel] = revision,
        };
        var claims =
            (set.Spec?.VolumeClaimTemplates ?? [])
                .Select(t => new Volume
                {
                    Name = t.Name,
                    PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = ClaimName(t, name) },
                })
                .ToList();
        return pod with
        {
            Metadata = pod.Metadata! with { GenerateName = null, Name = name, Labels = labels },
            Spec = pod.Spec! with
            {
                Hostname = name,
                Subdomain = set.Spec?.ServiceName,
                Volumes = [.. (pod.Spec.Volumes ?? []).Where(v => claims.All(c => c.Name != v.Name)), .. claims],
            },
        };
    }

    /// <summary>The volume claims of a pod.</summary>
    public static IEnumerable<PersistentVolumeClaim> ClaimsFor(StatefulSet set, int ordinal)
    {
        foreach (var template in set.Spec?.VolumeClaimTemplates ?? [])
        {
            yield return template with
            {
                ApiVersion = "v1",
                Kind = "PersistentVolumeClaim",
                Metadata = (template.Metadata ?? new ObjectMeta()) with
                {
                    Name = ClaimName(template, $"{set.Name}-{ordinal}"),
                    Namespace = set.Namespace,
                    Labels = (set.Spec?.Selector?.MatchLabels ?? template.Labels).UnionBy(template.Labels, l => l.Key).ToDictionary(),
                    OwnerReferences = ClaimRetention.OwnersOf(set, ordinal, null, template.Metadata?.OwnerReferences),
                },
                Status = null,
            };
        }
    }

    /// <summary>Whether the claim's name matches a volume claim template of the set.</summary>
    public static bool MayUse(StatefulSet set, PersistentVolumeClaim claim) =>
        (set.Spec?.VolumeClaimTemplates ?? []).Any(t => claim.Name.StartsWith(ClaimName(t, set.Name + "-"), StringComparison.Ordinal));

    private static string ClaimName(PersistentVolumeClaim template, string pod) => $"{template.Name}-{pod}";
}
