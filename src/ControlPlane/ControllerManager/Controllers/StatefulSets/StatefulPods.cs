using System.Globalization;
using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>Creates the pods and volume claims of StatefulSets, with their stable names.</summary>
public static class StatefulPods
{
    public const string RevisionLabel = RevisionPlan.PodLabel;
    public const string NameLabel = "statefulset.kubernetes.io/pod-name";

    /// <summary>The ordinal in the name of a pod, or null if the name does not belong to the set. As in Kubernetes, <c>web-01</c>
    /// has the ordinal 1.</summary>
    public static int? OrdinalOf(StatefulSet set, IKubeObject pod) =>
        pod.Name.StartsWith(set.Name + "-", StringComparison.Ordinal)
            && int.TryParse(pod.Name.AsSpan(set.Name.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal)
            ? ordinal
            : null;

    /// <summary>Whether the set should have a pod with this ordinal.</summary>
    public static bool IsWanted(StatefulSet set, int ordinal)
    {
        var first = set.Spec?.Ordinals?.Start ?? 0;
        return ordinal >= first && ordinal < (long)first + (set.Spec?.Replicas ?? 1);
    }

    public static string RevisionOf(Pod pod) => pod.Labels.GetValueOrDefault(RevisionLabel) ?? "";

    /// <param name="template">The template of the pod's revision.</param>
    public static Pod Create(StatefulSet set, PodTemplateSpec template, string revision, int ordinal)
    {
        var name = $"{set.Name}-{ordinal}";
        var pod = PodFromTemplate.Create(template, set);
        var labels = new Dictionary<string, string>(pod.Labels, StringComparer.Ordinal) { [RevisionLabel] = revision };
        pod = pod with
        {
            Metadata = pod.Metadata! with { Name = name, Labels = labels },
            Spec = pod.Spec! with { Hostname = name, Subdomain = set.Spec?.ServiceName },
        };
        return WithIdentity(set, WithStorage(set, pod));
    }

    /// <summary>Adds the labels by which a Service can select a single pod.</summary>
    public static Pod WithIdentity(StatefulSet set, Pod pod)
    {
        var labels = new Dictionary<string, string>(pod.Labels, StringComparer.Ordinal)
        {
            [NameLabel] = pod.Name,
            ["apps.kubernetes.io/pod-index"] = $"{OrdinalOf(set, pod)}",
        };
        return pod with { Metadata = pod.Metadata! with { Labels = labels } };
    }

    /// <summary>Adds a volume for each claim template. It replaces a volume of the same name.</summary>
    public static Pod WithStorage(StatefulSet set, Pod pod)
    {
        var claims = ClaimTemplates(set)
            .Select(t => new Volume { Name = t.Name, PersistentVolumeClaim = new() { ClaimName = ClaimName(t, set, pod) } })
            .ToList();
        var others = (pod.Spec!.Volumes ?? []).Where(v => !claims.Exists(c => c.Name == v.Name));
        return pod with { Spec = pod.Spec with { Volumes = [.. claims, .. others] } };
    }

    /// <summary>Whether the pod has a volume for each claim template.</summary>
    public static bool HasStorage(StatefulSet set, Pod pod) => ClaimTemplates(set).All(
        t => pod.Spec?.Volumes?.Any(v => v.Name == t.Name && v.PersistentVolumeClaim?.ClaimName == ClaimName(t, set, pod)) == true);

    /// <summary>The volume claims of a pod.</summary>
    public static IEnumerable<PersistentVolumeClaim> ClaimsFor(StatefulSet set, Pod pod) =>
        ClaimTemplates(set).Select(template => template with
        {
            ApiVersion = "v1",
            Kind = "PersistentVolumeClaim",
            Metadata = (template.Metadata ?? new ObjectMeta()) with
            {
                Name = ClaimName(template, set, pod),
                Namespace = set.Namespace,
                Labels = (set.Spec?.Selector?.MatchLabels ?? template.Labels).UnionBy(template.Labels, l => l.Key).ToDictionary(),
            },
            Status = null,
        });

    /// <summary>Whether the claim's name matches a volume claim template of the set.</summary>
    public static bool MayUse(StatefulSet set, PersistentVolumeClaim claim) =>
        (set.Spec?.VolumeClaimTemplates ?? []).Any(t => claim.Name.StartsWith(ClaimPrefix(t, set), StringComparison.Ordinal));

    /// <summary>Of several templates with the same name, the last one counts.</summary>
    private static IEnumerable<PersistentVolumeClaim> ClaimTemplates(StatefulSet set) =>
        (set.Spec?.VolumeClaimTemplates ?? []).GroupBy(t => t.Name, (_, same) => same.Last(), StringComparer.Ordinal);

    private static string ClaimName(PersistentVolumeClaim template, StatefulSet set, Pod pod) =>
        $"{ClaimPrefix(template, set)}{OrdinalOf(set, pod)}";

    private static string ClaimPrefix(PersistentVolumeClaim template, StatefulSet set) => $"{template.Name}-{set.Name}-";
}
