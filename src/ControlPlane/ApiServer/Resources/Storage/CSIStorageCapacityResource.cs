using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Resources.Storage;

public static class CSIStorageCapacityResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<CSIStorageCapacity>(),
        Strategy = new CSIStorageCapacityStrategy(),
        Printer = new CSIStorageCapacityTable(),
    };
}

/// <summary>Topology and class of a storage capacity are immutable.</summary>
public sealed class CSIStorageCapacityStrategy : TypedStrategy<CSIStorageCapacity>
{
    public override bool AllowUnconditionalUpdate => false;

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        DeprecatedLabels.Warnings(obj.As<CSIStorageCapacity>().NodeTopology, "nodeTopology");

    protected override void Validate(RequestContext c, CSIStorageCapacity obj, FieldErrors errors)
    {
        SelectorRules.Check(obj.NodeTopology, FieldPath.Of("nodeTopology"), errors);
        errors.IfPresent(FieldPath.Of("storageClassName"), obj.StorageClassName, NameRules.Dns1123Subdomain);
        if (obj.Capacity is { } capacity)
            ResourceRules.Amount("storage", capacity, FieldPath.Of("capacity"), errors);
    }

    protected override void ValidateUpdate(RequestContext c, CSIStorageCapacity obj, CSIStorageCapacity old, FieldErrors errors)
    {
        errors.SameJson(FieldPath.Of("nodeTopology"), obj.NodeTopology, old.NodeTopology);
        errors.Same(FieldPath.Of("storageClassName"), obj.StorageClassName, old.StorageClassName);
    }
}
