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
        var text = Pieces.Head(claim)
            .Fields(0, ("StorageClass", claim.StorageClass), ("Status", Phase(claim, claim.Status?.Phase, now)))
            .Claim(0, claim, Pieces.Bracketed(claim.Metadata?.Finalizers))
            .Column(0, "Used By", pods.Where(p => Uses(p, claim)).Select(p => p.Name).Order(StringComparer.Ordinal));
        if (claim.Status?.Conditions is not { Count: > 0 } conditions) return text;
        text.Add(0, "Conditions:").Add(1, "Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage")
            .Add(1, "----\t------\t-----------------\t------------------\t------\t-------");
        foreach (var c in conditions)
            text.Add(1, $"{c.Type} \t{c.Status} \t{Pieces.Moment(c.LastProbeTime)} "
                + $"\t{Pieces.Moment(c.LastTransitionTime)} \t{c.Reason} \t{c.Message}");
        return text;
    }

    /// <summary>The status of a claim or of a PersistentVolume.</summary>
    public static string Phase(IKubeObject item, string? phase, DateTimeOffset now) =>
        item.Metadata?.DeletionTimestamp is { } end ? $"Terminating (lasts {Pieces.Since(end, now)})" : phase ?? "";

    /// <summary>The template of an ephemeral volume.</summary>
    public static void ClaimTemplate(this TabbedText text, PersistentVolumeClaimTemplate template)
    {
        var claim = new PersistentVolumeClaim { Metadata = template.Metadata, Spec = template.Spec };
        text.Fields(2, ("StorageClass", claim.StorageClass)).Claim(2, claim, finalizers: null);
    }

    public static TabbedText ClaimTemplates(this TabbedText text, IReadOnlyList<PersistentVolumeClaim> claims)
    {
        text.Add(0, claims.Count == 0 ? "Volume Claims:\t<none>" : "Volume Claims:");
        foreach (var claim in claims)
            text.Fields(1, ("Name", claim.Name), ("StorageClass", claim.StorageClass))
                .Labels(claim.Labels, level: 1)
                .Labels(claim.Annotations, "Annotations", level: 1)
                .Fields(1, ("Capacity", Storage(claim.Spec?.Resources?.Requests) ?? "<default>"),
                    ("Access Modes", Pieces.Bracketed(claim.Spec?.AccessModes)));
        return text;
    }

    private static TabbedText Claim(this TabbedText text, int level, PersistentVolumeClaim claim, string? finalizers)
    {
        var (spec, isBound) = (claim.Spec ?? new(), claim.Spec?.VolumeName is { Length: > 0 });
        var inset = new string(' ', level * 2); // kubectl indents these values as well as their titles
        text.Fields(level, ("Volume", spec.VolumeName ?? ""))
            .Labels(claim.Labels, level: level, inset: inset).Annotations(claim.Annotations, level, inset)
            .Fields(level, ("Finalizers", finalizers), ("Capacity", isBound ? Storage(claim.Status?.Capacity) ?? "0" : ""),
                ("Access Modes", isBound ? VolumeAccess.Abbreviate(claim.Status?.AccessModes) : ""), ("VolumeMode", spec.VolumeMode));
        return spec.DataSource is { } source
            ? text.Add(level, "DataSource:").Fields(level + 1, ("APIGroup", source.ApiGroup), ("Kind", source.Kind), ("Name", source.Name))
            : text;
    }

    /// <summary>The claim of an ephemeral volume is not named in its pod, but is owned by it.</summary>
    private static bool Uses(Pod pod, PersistentVolumeClaim claim) =>
        pod.Spec?.Volumes?.Any(v => v.PersistentVolumeClaim?.ClaimName == claim.Name) == true
        || claim.Metadata?.OwnerReferences?.Any(r => r.Uid == pod.Uid) == true;

    private static string? Storage(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts?.TryGetValue("storage", out var size) == true ? size.ToString() : null;
}
