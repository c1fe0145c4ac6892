using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>PersistentVolumeClaims, and their templates in a StatefulSet.</summary>
internal static class ClaimDescription
{
    /// <param name="pods">All pods of the claim's namespace.</param>
    public static TabbedText Of(PersistentVolumeClaim claim, IReadOnlyList<Pod> pods, DateTimeOffset now)
    {
        var (spec, status) = (claim.Spec ?? new(), claim.Status ?? new());
        var phase = claim.Metadata?.DeletionTimestamp is { } end ? $"Terminating (lasts {Age.Short(now - end.Value)})" : status.Phase;
        var users = string.Join("\n\t", pods.Where(p => Uses(p, claim)).Select(p => p.Name).Order(StringComparer.Ordinal));
        var text = new TabbedText()
            .Fields(0, ("Name", claim.Name), ("Namespace", claim.Namespace), ("StorageClass", claim.StorageClass), ("Status", phase),
                ("Volume", spec.VolumeName ?? ""))
            .Labels(claim.Labels)
            .Annotations(claim.Annotations)
            .Fields(0, ("Finalizers", List(claim.Metadata?.Finalizers)), ("Capacity", Storage(status.Capacity) ?? ""),
                ("Access Modes", VolumeAccess.Abbreviate(status.AccessModes)), ("VolumeMode", spec.VolumeMode))
            .Section("DataSource", ("APIGroup", spec.DataSource?.ApiGroup),
                ("Kind", spec.DataSource?.Kind), ("Name", spec.DataSource?.Name))
            .Fields(0, ("Used By", users.Length > 0 ? users : "<none>"));
        if (status.Conditions is not { Count: > 0 } conditions) return text;
        text.Add(0, "Conditions:").Add(1, "Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage")
            .Add(1, "----\t------\t-----------------\t------------------\t------\t-------");
        foreach (var c in conditions)
            text.Add(1, $"{c.Type} \t{c.Status} \t{Pieces.Moment(c.LastProbeTime?.Value ?? default)} "
                + $"\t{Pieces.Moment(c.LastTransitionTime?.Value ?? default)} \t{c.Reason} \t{c.Message}");
        return text;
    }

    public static TabbedText ClaimTemplates(this TabbedText text, IReadOnlyList<PersistentVolumeClaim> claims)
    {
        text.Add(0, claims.Count == 0 ? "Volume Claims:\t<none>" : "Volume Claims:");
        foreach (var claim in claims)
            text.Fields(1, ("Name", claim.Name), ("StorageClass", claim.StorageClass))
                .Labels(claim.Labels, level: 1)
                .Labels(claim.Annotations, "Annotations", level: 1)
                .Fields(1, ("Capacity", Storage(claim.Spec?.Resources?.Requests) ?? "<default>"),
                    ("Access Modes", List(claim.Spec?.AccessModes)));
        return text;
    }

    /// <summary>The claim of an ephemeral volume is not named in its pod, but is owned by it.</summary>
    private static bool Uses(Pod pod, PersistentVolumeClaim claim) =>
        pod.Spec?.Volumes?.Any(v => v.PersistentVolumeClaim?.ClaimName == claim.Name) == true
        || claim.Metadata?.OwnerReferences?.Any(r => r.Uid == pod.Uid) == true;

    private static string? Storage(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts?.TryGetValue("storage", out var size) == true ? size.ToString() : null;

    private static string List(IReadOnlyList<string>? words) => $"[{string.Join(' ', words ?? [])}]";
}
