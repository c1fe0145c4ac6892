using MiniKube.ControlPlane.ApiServer.Resources.Validation;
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
    };
}

/// <summary>A CSI node lists each driver once.</summary>
public sealed class CSINodeStrategy : TypedStrategy<CSINode>
{
    public override bool AllowUnconditionalUpdate => false;

    protected override void Validate(RequestContext c, CSINode obj, FieldErrors errors)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        errors.Each(Spec.Child("drivers"), obj.Spec?.Drivers, (at, driver) =>
        {
            errors.Require(at.Child("name"), driver.Name, Names.CsiDriver);
            errors.RequireText(at.Child("nodeID"), driver.NodeID);
            if (!names.Add(driver.Name))
                errors.Duplicate(at.Child("name"), driver.Name);
            errors.NonNegative(at.Child("allocatable").Child("count"), driver.Allocatable?.Count);
            foreach (string key in driver.TopologyKeys ?? [])
                errors.Rule(at, key, NameRules.QualifiedName(key));
        });
    }
}
