using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>Validation of persistent volume claims and of their templates.</summary>
public static class ClaimRules
{
    private static readonly string[] Modes = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];

    private static readonly string[] ResizeStates =
        ["ControllerResizeInProgress", "ControllerResizeInfeasible", "NodeResizeInProgress", "NodeResizeInfeasible", "NodeResizePending"];

    /// <summary>A claim without a phase is pending.</summary>
    public static PersistentVolumeClaim WithPhase(PersistentVolumeClaim claim) => string.IsNullOrEmpty(claim.Status?.Phase)
        ? claim with { Status = (claim.Status ?? new PersistentVolumeClaimStatus()) with { Phase = "Pending" } }
        : claim;

    public static void Check(PersistentVolumeClaimSpec spec, FieldPath path, FieldErrors errors)
    {
        if (spec.AccessModes is null or { Count: 0 })
            errors.Required(path.Child("accessModes"), "at least 1 access mode is required");
        foreach (string mode in spec.AccessModes ?? [])
            AccessMode(mode, path.Child("accessModes"), errors);
        if (spec.AccessModes is { Count: > 1 } modes && modes.Contains("ReadWriteOncePod"))
            errors.Forbidden(path.Child("accessModes"), "may not use ReadWriteOncePod with other access modes");
        SelectorRules.Check(spec.Selector, path.Child("selector"), errors);
        FieldPath storage = path.Child("resources").Key("storage");
        if (spec.Resources?.Requests?.TryGetValue("storage", out Quantity size) == true)
            Size(size, storage, errors);
        else
            errors.Required(storage);
        errors.IfSet(path.Child("volumeAttributesClassName"), spec.VolumeAttributesClassName, NameRules.Dns1123Subdomain);
        if (!string.IsNullOrEmpty(spec.StorageClassName))
            errors.Rule(path.Child("storageClassName"), spec.StorageClassName, NameRules.Dns1123Subdomain(spec.StorageClassName));
        if (spec.DataSource is { } source)
            Source(source.ApiGroup, source.Kind, source.Name, path.Child("dataSource"), errors);
        if (spec.DataSourceRef is { } reference)
            Source(reference.ApiGroup, reference.Kind, reference.Name, path.Child("dataSourceRef"), errors);
        errors.IfSet(path.Child("dataSourceRef").Child("namespace"), spec.DataSourceRef?.Namespace, NameRules.Dns1123Label);
        if (spec is { DataSource: not null, DataSourceRef.Namespace.Length: > 0 })
            errors.InvalidIfNew(path, new JsonObject(), "may not be specified when dataSourceRef.namespace is specified");
        else if (spec is { DataSource: { } a, DataSourceRef: { } b } && (a.ApiGroup, a.Kind, a.Name) != (b.ApiGroup, b.Kind, b.Name))
            errors.Invalid(path, new JsonObject(), "must match dataSourceRef");
    }

    public static IEnumerable<string> Warnings(PersistentVolumeClaimSpec? spec, string path)
    {
        foreach (var (member, amounts) in new[] { ("requests", spec?.Resources?.Requests), ("limits", spec?.Resources?.Limits) })
            if (amounts?.TryGetValue("storage", out Quantity size) == true && size.MilliValue % 1000 != 0)
                yield return $"{path}.resources.{member}[storage]: fractional byte value \"{size}\" is invalid, must be an integer";
    }

    /// <summary>For claims and volumes.</summary>
    public static IEnumerable<string> Warnings(IReadOnlyDictionary<string, string> annotations)
    {
        const string Key = VolumeAnnotations.StorageClassBeta;
        return annotations.ContainsKey(Key)
            ? [$"metadata.annotations[{Key}]: deprecated since v1.8; use \"storageClassName\" attribute instead"]
            : [];
    }

    public static FieldErrors CheckStatus(PersistentVolumeClaimStatus? status, FieldPath path)
    {
        var errors = new FieldErrors();
        foreach ((string name, Quantity size) in status?.Capacity ?? new Dictionary<string, Quantity>())
            NonNegative(size, path.Child("capacity").Key(name), errors);
        foreach ((string name, Quantity size) in status?.AllocatedResources ?? new Dictionary<string, Quantity>())
        {
            ResourceName(name, path.Child("allocatedResources"), errors);
            NonNegative(size, path.Child("allocatedResources").Key(name), errors);
        }
        foreach ((string name, string state) in status?.AllocatedResourceStatuses ?? new Dictionary<string, string>())
        {
            ResourceName(name, path.Child("allocatedResourceStatuses"), errors);
            if (!ResizeStates.Contains(state))
                errors.NotSupported(path.Child("allocatedResourceStatuses"), name, ResizeStates);
        }
        return errors;
    }

    public static void AccessMode(string mode, FieldPath path, FieldErrors errors)
    {
        if (!Modes.Contains(mode, StringComparer.Ordinal))
            errors.NotSupported(path, mode, Modes);
    }

    public static void Size(Quantity size, FieldPath path, FieldErrors errors)
    {
        if (!Quantity.TryParse(size.Text, out _) || size.Sign <= 0)
            errors.Invalid(path, size, "must be greater than zero");
    }

    public static void NonNegative(Quantity size, FieldPath path, FieldErrors errors)
    {
        if (size.Sign < 0)
            errors.Invalid(path, size.Value, "must be a valid resource quantity");
    }

    private static void ResourceName(string name, FieldPath path, FieldErrors errors)
    {
        if (name != "storage" && !name.Contains('/', StringComparison.Ordinal))
            errors.NotSupported(path, name, "storage");
    }

    private static void Source(string? group, string kind, string name, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("name"), name);
        errors.RequireText(path.Child("kind"), kind);
        if (string.IsNullOrEmpty(group) && kind != "PersistentVolumeClaim")
            errors.Invalid(path, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
        errors.IfSet(path, group, NameRules.Dns1123Subdomain);
    }
}
