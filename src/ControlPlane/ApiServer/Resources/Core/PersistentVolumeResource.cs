using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class PersistentVolumeResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<PersistentVolume>(),
        Strategy = new PersistentVolumeStrategy(),
        Printer = new PersistentVolumeTable(),
    };
}

/// <summary>The source of a persistent volume is immutable.</summary>
public sealed class PersistentVolumeStrategy : DefaultingStrategy<PersistentVolume>
{
    public override JsonObject CreateStatus(RequestContext c) =>
        ApiJson.ToDocument(new PersistentVolumeStatus { Phase = "Pending", LastPhaseTransitionTime = new Time(c.Time.GetUtcNow()) });

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj)
    {
        PersistentVolume volume = obj.As<PersistentVolume>();
        PersistentVolumeSpec spec = volume.Spec ?? new PersistentVolumeSpec();
        List<string> warnings = [.. ClaimRules.Warnings(volume.Annotations)];
        if (volume.Annotations.ContainsKey("volume.beta.kubernetes.io/mount-options"))
            warnings.Add("metadata.annotations[volume.beta.kubernetes.io/mount-options]: deprecated since v1.31; "
                + "use \"mountOptions\" attribute instead");
        if (spec.PersistentVolumeReclaimPolicy == "Recycle")
            warnings.Add("spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. "
                + "Instead, the recommended approach is to use dynamic provisioning.");
        warnings.AddRange(DeprecatedLabels.Warnings(spec.NodeAffinity?.Required, "spec.nodeAffinity.required"));
        if (spec is { Flocker: null, Quobyte: null }) // Kubernetes warns of these only in pods
            VolumeWarnings.AddSource(VolumeSourceNames.Of(spec), Spec, warnings);
        return warnings;
    }

    public override void PrepareForSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        base.PrepareForSubresourceUpdate(c, subresource, obj, old);
        (PersistentVolume now, PersistentVolume before) = (obj.As<PersistentVolume>(), old.As<PersistentVolume>());
        Time? since = before.Status?.LastPhaseTransitionTime;
        if (now.Status is not { } status || (status.LastPhaseTransitionTime ?? since) != since)
            return;
        if (status.Phase != before.Status?.Phase)
            since = new Time(c.Time.GetUtcNow());
        obj.Set(now with { Status = status with { LastPhaseTransitionTime = since } });
    }

    protected override PersistentVolume Default(PersistentVolume obj) =>
        string.IsNullOrEmpty(obj.Status?.Phase)
            ? obj with { Status = (obj.Status ?? new PersistentVolumeStatus()) with { Phase = "Pending" } }
            : obj;

    protected override void Validate(RequestContext c, PersistentVolume obj, FieldErrors errors)
    {
        PersistentVolumeSpec spec = obj.Spec ?? new PersistentVolumeSpec();
        if (spec.AccessModes is null or { Count: 0 })
            errors.Required(Spec.Child("accessModes"));
        for (int i = 0; i < (spec.AccessModes?.Count ?? 0); i++)
            ClaimRules.AccessMode(spec.AccessModes![i], Spec.Child("accessModes"), errors);
        if (spec.Capacity is null or { Count: 0 })
            errors.Required(Spec.Child("capacity"));
        if (spec.Capacity?.ContainsKey("storage") != true || spec.Capacity.Count > 1)
            errors.NotSupported(Spec.Child("capacity"), InternalValue.Of(spec)!["Capacity"], "storage");
        foreach ((string name, Quantity size) in spec.Capacity ?? new Dictionary<string, Quantity>())
        {
            ClaimRules.NonNegative(size, Spec.Child("capacity").Key(name), errors);
            ClaimRules.Size(size, Spec.Child("capacity").Key(name), errors);
        }
        IReadOnlyList<string> sources = VolumeSourceNames.Of(spec);
        Source(spec, obj.Name, sources, errors);
        if (spec is { PersistentVolumeReclaimPolicy: "Recycle", HostPath.Path: ['/', ..] path } && path.Split('/').All(p => p is "" or "."))
            errors.Forbidden(Spec.Child("persistentVolumeReclaimPolicy"), "may not be 'recycle' for a hostPath mount of '/'");
        errors.IfSet(Spec.Child("volumeAttributesClassName"), spec.VolumeAttributesClassName, NameRules.Dns1123Subdomain);
        if (spec is { VolumeAttributesClassName.Length: > 0, Csi: null })
            errors.Required(Spec.Child("csi"), "has to be specified when using volumeAttributesClassName");
        if (!string.IsNullOrEmpty(spec.StorageClassName))
            errors.Rule(Spec.Child("storageClassName"), spec.StorageClassName, NameRules.Dns1123Subdomain(spec.StorageClassName));
        VendorVolumeRules.MountOptions(obj, sources, errors);
    }

    protected override void ValidateUpdate(RequestContext c, PersistentVolume obj, PersistentVolume old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        (PersistentVolumeSpec now, PersistentVolumeSpec was) = (obj.Spec ?? new(), old.Spec ?? new());
        if (was.Csi is { ControllerExpandSecretRef: null } && now.Csi is { } csi) // this secret can be added later
            now = now with { Csi = csi with { ControllerExpandSecretRef = null } };
        if (!JsonEquality.Same(VolumeSourceNames.Only(now), VolumeSourceNames.Only(was)))
            errors.Forbidden(Spec.Child("persistentvolumesource"), "spec.persistentvolumesource is immutable after creation"
                + InternalValue.Difference(was, now, VolumeSourceNames.Others));
        errors.Same(Spec.Child("volumeMode"), now.VolumeMode, was.VolumeMode);
        if (was.NodeAffinity is not null && !IsSameAffinity(now.NodeAffinity?.Required, was.NodeAffinity.Required))
            errors.Invalid(FieldPath.Of("nodeAffinity"), InternalValue.Of(now.NodeAffinity),
                $"{FieldErrors.Immutable}, except for updating from beta label to GA");
        if (was.VolumeAttributesClassName is not null && now.VolumeAttributesClassName is null)
            errors.Forbidden(Spec.Child("volumeAttributesClassName"), "update from non-nil value to nil is forbidden");
    }

    /// <summary>A beta label may be replaced by its stable form, but not the other way around.</summary>
    private static bool IsSameAffinity(NodeSelector? now, NodeSelector? was) =>
        Pairwise(now?.NodeSelectorTerms, was?.NodeSelectorTerms, (term, oldTerm) =>
            Pairwise(term.MatchFields, oldTerm.MatchFields, JsonEquality.Same)
            && Pairwise(term.MatchExpressions, oldTerm.MatchExpressions, (e, old) =>
                JsonEquality.Same(e, DeprecatedLabels.StableForm(old.Key) == e.Key ? old with { Key = e.Key } : old)));

    private static bool Pairwise<T>(IReadOnlyList<T>? now, IReadOnlyList<T>? was, Func<T, T, bool> same) =>
        (now?.Count ?? 0) == (was?.Count ?? 0) && (now ?? []).Zip(was ?? [], same).All(isSame => isSame);

    private static void Source(PersistentVolumeSpec spec, string name, IReadOnlyList<string> sources, FieldErrors errors)
    {
        if (sources.Count == 0)
            errors.Required(Spec, "must specify a volume type");
        if (spec.HostPath is { } host)
            VolumeRules.HostPath(host, Spec.Child("hostPath"), errors);
        if (spec.Nfs is { } nfs)
            VolumeRules.Nfs(nfs, Spec.Child("nfs"), errors);
        VendorVolumeRules.Check(spec, name, Spec, errors);
        if (spec.Local is { } local)
            PathRules.NoBackSteps(local.Path, Spec.Child("local").Child("path"), errors);
        if (spec is { Local: not null, NodeAffinity: null })
            errors.Required(Spec.Child("nodeAffinity"), "Local volume requires node affinity");
        foreach (string extra in sources.Skip(1))
            errors.Forbidden(Spec.Child(extra), "may not specify more than 1 volume type");
        if (spec.Csi is { } csi)
            Csi(csi, Spec.Child("csi"), errors);
        if (spec.NodeAffinity is { Required: null })
            errors.Required(Spec.Child("nodeAffinity").Child("required"), "must specify required node constraints");
        if (spec.NodeAffinity?.Required is { } nodes)
            AffinityRules.Selector(nodes, Spec.Child("nodeAffinity").Child("required"), errors);
    }

    private static void Csi(CSIPersistentVolumeSource csi, FieldPath path, FieldErrors errors)
    {
        errors.RequireValid(path.Child("driver"), csi.Driver, Names.CsiDriver);
        errors.RequireText(path.Child("volumeHandle"), csi.VolumeHandle);
        (string Name, SecretReference? Secret)[] secrets =
        [
            ("controllerPublishSecretRef", csi.ControllerPublishSecretRef), ("controllerExpandSecretRef", csi.ControllerExpandSecretRef),
            ("nodePublishSecretRef", csi.NodePublishSecretRef), ("nodeExpandSecretRef", csi.NodeExpandSecretRef),
        ];
        foreach ((string name, SecretReference? secret) in secrets.Where(s => s.Secret is not null))
        {
            errors.RequireText(path.Child(name).Child("name"), secret!.Name);
            errors.IfSet(path.Child(name).Child("name"), secret.Name, NameRules.Dns1123Subdomain);
            errors.RequireText(path.Child(name).Child("namespace"), secret.Namespace);
            errors.IfSet(path.Child(name).Child("namespace"), secret.Namespace, NameRules.Dns1123Label);
        }
    }
}
