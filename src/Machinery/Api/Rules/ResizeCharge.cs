using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>A node may have applied amounts that are no longer in a pod's spec and not yet in its status. So quotas keep charging what the
/// pod used before a resize, until the node reports that it has granted the resize.</summary>
public static class ResizeCharge
{
    /// <summary>The condition type of a pod whose resize the node has not accepted yet.</summary>
    public const string PendingCondition = "PodResizePending";

    /// <summary>The generation of the last resize and the usage before it, such as <c>3,limits.memory=1Gi</c>. The prefix protects it
    /// from updates.</summary>
    private const string Annotation = ResizePeaks.AnnotationPrefix + "usage";

    /// <summary>Records the usage of the old pod. The resized pod must already have its new generation.</summary>
    public static Pod Record(Pod pod, Pod old)
    {
        if (string.IsNullOrEmpty(old.Spec?.NodeName) || pod.Metadata?.Generation == old.Metadata?.Generation) return pod;
        var amounts = QuotaUsage.Of(new GroupResource("", "pods"), old, DateTimeOffset.MinValue)
            .Where(u => QuotaUsage.Compute(u.Key) is not null).Select(u => $",{u.Key}={u.Value.Text}");
        var text = string.Create(CultureInfo.InvariantCulture, $"{pod.Metadata!.Generation}{string.Concat(amounts)}");
        return pod with
        {
            Metadata = pod.Metadata with { Annotations = new Dictionary<string, string>(pod.Annotations) { [Annotation] = text } },
        };
    }

    /// <summary>Raises the usage to the recorded amounts if they still count. A new pod can have any text in the annotation.</summary>
    internal static void Apply(Pod pod, Dictionary<string, Quantity> usage)
    {
        if (pod.Annotations.GetValueOrDefault(Annotation)?.Split(',', 8) is not [var first, .. var amounts]
            || !long.TryParse(first, CultureInfo.InvariantCulture, out var generation) || !IsOutstanding(pod, generation))
            return;
        foreach (var pair in amounts)
        {
            if (pair.Split('=', 2) is [var name, var text] && QuotaUsage.Compute(name) is not null
                && Quantity.TryParse(text, out var amount) && amount > usage.GetValueOrDefault(name, Quantity.Zero))
                usage[name] = amount;
        }
    }

    // While a resize is pending, the node can still apply the one before it. A copy of a pod has a generation below the recorded one.
    private static bool IsOutstanding(Pod pod, long generation) => generation <= pod.Metadata?.Generation
        && ((pod.Status?.ObservedGeneration ?? 0) < generation || pod.Condition(PendingCondition) is not null);
}
