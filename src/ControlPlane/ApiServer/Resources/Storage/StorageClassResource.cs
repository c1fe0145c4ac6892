using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Resources.Storage;

public static class StorageClassResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<StorageClass>(),
        Strategy = new StorageClassStrategy(),
        Printer = new StorageClassTable(),
    };
}

/// <summary>Only metadata, allowVolumeExpansion, mountOptions and allowedTopologies of a storage class can be changed.</summary>
public sealed class StorageClassStrategy : TypedStrategy<StorageClass>
{
    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        from term in (obj.As<StorageClass>().AllowedTopologies ?? []).Index()
        from expression in (term.Item.MatchLabelExpressions ?? []).Index()
        let advice = DeprecatedLabels.Advice(expression.Item.Key)
        where advice is not null
        select $"allowedTopologies[{term.Index}].matchLabelExpressions[{expression.Index}].key: {advice}";

    public override bool Tolerates(FieldError ofSchema) => $"{ofSchema.Path}" == "reclaimPolicy" && $"{ofSchema.Value}".Length == 0;

    protected override void Validate(RequestContext c, StorageClass obj, FieldErrors errors)
    {
        errors.IfSet(FieldPath.Of("provisioner"), obj.Provisioner.ToLowerInvariant(), NameRules.QualifiedName);
        foreach (string key in obj.Parameters?.Keys ?? [])
            if (key.Length == 0)
                errors.Invalid(FieldPath.Of("parameters"), key, "field must not be empty.");
        // A term without expressions is taken as a duplicate, as in Kubernetes.
        HashSet<string?> terms = ["{}"];
        errors.Each(FieldPath.Of("allowedTopologies"), obj.AllowedTopologies, (term, topology) =>
        {
            if (!terms.Add(JsonEquality.ToNode(topology)!.ToJsonString()))
                errors.Duplicate(term.Child("matchLabelExpressions"), "");
            var keys = new HashSet<string>(StringComparer.Ordinal);
            errors.Each(term.Child("matchLabelExpressions"), topology.MatchLabelExpressions, (at, expression) =>
            {
                if (expression.Values.Count == 0)
                    errors.Required(at.Child("values"));
                errors.Each(at.Child("values"), expression.Values, int.MaxValue, (_, _) => { }, value => value);
                errors.IfPresent(at.Child("key"), expression.Key, NameRules.QualifiedName);
                if (!keys.Add(expression.Key))
                    errors.Duplicate(at.Child("key"), expression.Key);
            });
        });
    }

    protected override void ValidateUpdate(RequestContext c, StorageClass obj, StorageClass old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        bool same = (obj.Parameters?.Count ?? 0) == (old.Parameters?.Count ?? 0)
            && (obj.Parameters ?? new Dictionary<string, string>()).All(p => old.Parameters!.GetValueOrDefault(p.Key) == p.Value);
        if (!same)
            errors.Invalid(FieldPath.Of("parameters"), JsonEquality.ToNode(obj)!["parameters"], FieldErrors.Immutable);
        errors.Same(FieldPath.Of("provisioner"), obj.Provisioner, old.Provisioner);
        errors.Same(FieldPath.Of("reclaimPolicy"), obj.ReclaimPolicy, old.ReclaimPolicy);
        errors.Same(FieldPath.Of("volumeBindingMode"), obj.VolumeBindingMode, old.VolumeBindingMode);
    }
}
