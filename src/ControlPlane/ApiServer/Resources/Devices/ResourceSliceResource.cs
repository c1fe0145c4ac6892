using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

public static class ResourceSliceResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ResourceSlice>(),
        Strategy = new ResourceSliceStrategy(),
        Printer = new ResourceSliceTable(),
    };
}

/// <summary>Driver, pool and node of a slice are immutable.</summary>
public sealed class ResourceSliceStrategy : TypedStrategy<ResourceSlice>
{
    public override bool TracksGeneration => true;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } =
        Selectable.Of("spec.nodeName", "spec.driver", "spec.pool.name");

    public override IReadOnlyList<GatedField> GatedFields { get; } =
    [
        new("DRAListTypeAttributes", "spec.devices.*.attributes.*.ints", "spec.devices.*.attributes.*.bools",
            "spec.devices.*.attributes.*.strings", "spec.devices.*.attributes.*.versions"),
        new("DRANodeAllocatableResources", "spec.devices.*.nodeAllocatableResources"),
        new("DRADeviceCompatibilityGroups", "spec.devices.*.consumesCounters.*.compatibilityGroups"),
        new("DRAPartitionableDevicesType", "spec.partitionTypeAttribute"),
        new("DRAOptionalNodeOperations", "spec.skipNodeOperations"),
    ];

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        obj.Set(PrepareForCreate(c, obj.As<ResourceSlice>()));
        base.PrepareForUpdate(c, obj, old);
    }

    /// <summary>A taint without a time gets the current one.</summary>
    protected override ResourceSlice PrepareForCreate(RequestContext c, ResourceSlice obj)
    {
        var now = new Time(c.Time.GetUtcNow());
        var devices = (obj.Spec?.Devices).Map(device => device.Taints?.Any(t => t.TimeAdded is null) == true
            ? device with { Taints = device.Taints.Map(t => t with { TimeAdded = t.TimeAdded ?? now }) }
            : device);
        return ReferenceEquals(devices, obj.Spec?.Devices) ? obj : obj with { Spec = obj.Spec! with { Devices = devices } };
    }

    protected override void Validate(RequestContext c, ResourceSlice obj, FieldErrors errors)
    {
        if (obj.Spec is { } spec) SliceRules.Check(Spec, spec, errors);
    }

    protected override void ValidateUpdate(RequestContext c, ResourceSlice obj, ResourceSlice old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        errors.Same(Spec.Child("pool").Child("name"), obj.Spec?.Pool?.Name, old.Spec?.Pool?.Name);
        errors.Same(Spec.Child("driver"), obj.Spec?.Driver, old.Spec?.Driver);
        errors.Same(Spec.Child("nodeName"), obj.Spec?.NodeName, old.Spec?.NodeName);
    }
}
