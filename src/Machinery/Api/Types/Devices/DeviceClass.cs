using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Devices;

[Doc("A category of devices that claims can request by its name, with criteria and settings that an administrator has chosen.")]
[ApiType("io.k8s.api.resource.v1.DeviceClass")]
[ApiKind("resource.k8s.io", "v1", "DeviceClass")]
public sealed partial record DeviceClass : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What devices of the class have in common.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public DeviceClassSpec? Spec { get; init; }
}

[Doc("The criteria and settings that apply to every request for a DeviceClass.")]
[ApiType("io.k8s.api.resource.v1.DeviceClassSpec")]
public sealed partial record DeviceClassSpec : ApiRecord
{
    [Doc("Criteria that a device must meet. All of them must be met.")]
    [JsonPropertyName("selectors"), Field(1, List = "atomic")]
    public IReadOnlyList<DeviceSelector>? Selectors { get; init; }

    [Doc("Settings for the drivers of devices that are allocated for this class.")]
    [JsonPropertyName("config"), Field(2, List = "atomic")]
    public IReadOnlyList<DeviceClassConfiguration>? Config { get; init; }

    [Doc("The extended resource by which pods can request a device of this class without a claim.")]
    [JsonPropertyName("extendedResourceName"), Field(4, Zero = Zero.Kept)]
    public string? ExtendedResourceName { get; init; }
}

[Doc("A criterion that a device must meet to be allocated.")]
[ApiType("io.k8s.api.resource.v1.DeviceSelector")]
public sealed partial record DeviceSelector : ApiRecord
{
    [Doc("A criterion in the Common Expression Language.")]
    [JsonPropertyName("cel"), Field(1)]
    public CELDeviceSelector? Cel { get; init; }
}

[Doc("A test of a device's driver, attributes and capacity, written in CEL.")]
[ApiType("io.k8s.api.resource.v1.CELDeviceSelector")]
public sealed partial record CELDeviceSelector : ApiRecord
{
    [Doc("An expression about the variable device that is true for suitable devices.")]
    [JsonPropertyName("expression"), Field(1, Required = true)]
    public string Expression { get => field ?? ""; init; }
}

[Doc("Settings that a driver gets for every device that is allocated through a class.")]
[ApiType("io.k8s.api.resource.v1.DeviceClassConfiguration")]
public sealed partial record DeviceClassConfiguration : ApiRecord
{
    [Doc("Settings that only the driver understands.")]
    [JsonPropertyName("opaque"), Field(1, Inside = 1)]
    public OpaqueDeviceConfiguration? Opaque { get; init; }
}

[Doc("Settings for one driver, which Kubernetes passes on without interpreting them.")]
[ApiType("io.k8s.api.resource.v1.OpaqueDeviceConfiguration")]
public sealed partial record OpaqueDeviceConfiguration : ApiRecord
{
    [Doc("The driver that uses these settings.")]
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [Doc("An object in a form that the driver defines.")]
    [JsonPropertyName("parameters"), Field(2, Required = true)]
    public JsonElement? Parameters { get; init; }
}

[ApiType("io.k8s.api.resource.v1.DeviceClassList")]
[ApiKind("resource.k8s.io", "v1", "DeviceClassList")]
public sealed partial record DeviceClassList : ApiRecord, IKubeList<DeviceClass>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<DeviceClass> Items { get => field ?? []; init; }
}
