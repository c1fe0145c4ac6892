using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Resources.Storage;

public static class CSINodeResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<CSINode>(),
        Strategy = new CSINodeStrategy(),
        Printer = new CSINodeTable(),
        StatusKeepsMetadata = true,
    };
}

/// <summary>A CSI node lists each driver once. Only the number of its volumes can change.</summary>
public sealed class CSINodeStrategy : TypedStrategy<CSINode>
{
    public override IReadOnlyList<GatedField> GatedFields { get; } = [new("CSIVolumeHealth", "status.storageHealth")];

    public override bool AllowUnconditionalUpdate => false;

    protected override void Validate(RequestContext c, CSINode obj, FieldErrors errors)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        errors.Each(Spec.Child("drivers"), obj.Spec?.Drivers, (at, driver) =>
        {
            errors.RequireValid(at.Child("name"), driver.Name, Names.CsiDriver);
            errors.RequireText(at.Child("nodeID"), driver.NodeID);
            if (!names.Add(driver.Name))
                errors.Duplicate(at.Child("name"), driver.Name);
            errors.NonNegative(at.Child("allocatable").Child("count"), driver.Allocatable?.Count);
            var keys = new HashSet<string>(StringComparer.Ordinal);
            foreach (string key in driver.TopologyKeys ?? [])
            {
                errors.Require(at, key, NameRules.QualifiedName);
                if (!keys.Add(key))
                    errors.Duplicate(at, key);
            }
        });
    }

    protected override void ValidateUpdate(RequestContext c, CSINode obj, CSINode old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        foreach (var (now, was) in (obj.Spec?.Drivers ?? []).DistinctBy(d => d.Name)
            .Join(old.Spec?.Drivers ?? [], d => d.Name, d => d.Name, (now, was) => (now, was)))
            errors.SameJson(Spec.Child("drivers"), now with { Allocatable = null }, was with { Allocatable = null });
    }
}
