using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Addons.Storage.Protections;

/// <summary>What the provisioner keeps of a claim. Its memory is limited, and any user can write claims of a megabyte. The result must not
/// be written back as a whole.</summary>
internal static class KeptClaim
{
    /// <summary>Longer than every valid name, so a text that is cut here matches none.</summary>
    private const int LongestText = 254;

    private static readonly string[] Annotations =
        [VolumeAnnotations.SelectedNode, VolumeAnnotations.StorageProvisioner, VolumeAnnotations.StorageClassBeta];

    public static PersistentVolumeClaim Of(PersistentVolumeClaim claim) => new()
    {
        ApiVersion = claim.ApiVersion,
        Kind = claim.Kind,
        Metadata = claim.Identity with
        {
            DeletionTimestamp = claim.Metadata?.DeletionTimestamp,
            Annotations = Annotations.Where(claim.Annotations.ContainsKey).ToDictionary(a => a, a => Cut(claim.Annotations[a])!),
        },
        Spec = claim.Spec is not { } spec ? null : new PersistentVolumeClaimSpec
        {
            AccessModes = spec.AccessModes?.Distinct().ToList(),
            Resources = new() { Requests = Storage(spec.Resources?.Requests) },
            StorageClassName = Cut(spec.StorageClassName),
            VolumeAttributesClassName = Cut(spec.VolumeAttributesClassName),
            VolumeMode = spec.VolumeMode,
            VolumeName = Cut(spec.VolumeName),
            // These are refused, whatever they contain.
            Selector = spec.Selector is null ? null : new(),
            DataSource = spec.DataSource is null && spec.DataSourceRef is null ? null : new(),
        },
        Status = new PersistentVolumeClaimStatus { Phase = claim.Status?.Phase, Capacity = Storage(claim.Status?.Capacity) },
    };

    private static Dictionary<string, Quantity>? Storage(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts?.Where(a => a.Key == "storage").ToDictionary();

    private static string? Cut(string? text) => text?.Length > LongestText ? text[..LongestText] : text;
}
