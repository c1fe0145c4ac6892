using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.EnvVar")]
public sealed partial record EnvVar : ApiRecord
{
    [Doc("Name of the variable.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Its value; $(NAME) refers to variables defined before.")]
    [JsonPropertyName("value"), Field(2)]
    public string? Value { get; init; }

    [Doc("Where the value comes from, if not given directly.")]
    [JsonPropertyName("valueFrom"), Field(3)]
    public EnvVarSource? ValueFrom { get; init; }
}

[ApiType("io.k8s.api.core.v1.EnvVarSource")]
public sealed partial record EnvVarSource : ApiRecord
{
    [Doc("A field of the pod.")]
    [JsonPropertyName("fieldRef"), Field(1)]
    public ObjectFieldSelector? FieldRef { get; init; }

    [Doc("A resource of a container.")]
    [JsonPropertyName("resourceFieldRef"), Field(2)]
    public ResourceFieldSelector? ResourceFieldRef { get; init; }

    [Doc("A key of a ConfigMap.")]
    [JsonPropertyName("configMapKeyRef"), Field(3)]
    public ConfigMapKeySelector? ConfigMapKeyRef { get; init; }

    [Doc("A key of a Secret.")]
    [JsonPropertyName("secretKeyRef"), Field(4)]
    public SecretKeySelector? SecretKeyRef { get; init; }

    [JsonPropertyName("fileKeyRef"), Field(5)]
    public FileKeySelector? FileKeyRef { get; init; }
}

[ApiType("io.k8s.api.core.v1.ObjectFieldSelector", MapType = "atomic")]
public sealed partial record ObjectFieldSelector : ApiRecord
{
    [Doc("Version of the path's schema.")]
    [Default("\"v1\"")]
    [JsonPropertyName("apiVersion"), Field(1)]
    public string? ApiVersion { get; init; }

    [Doc("Path of the field, such as metadata.name.")]
    [JsonPropertyName("fieldPath"), Field(2, Required = true, Zero = Zero.Implied)]
    public string FieldPath { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.ResourceFieldSelector", MapType = "atomic")]
public sealed partial record ResourceFieldSelector : ApiRecord
{
    [Doc("The container; required in volumes.")]
    [JsonPropertyName("containerName"), Field(1)]
    public string? ContainerName { get; init; }

    [Doc("The resource, such as limits.cpu.")]
    [JsonPropertyName("resource"), Field(2, Required = true)]
    public string Resource { get => field ?? ""; init; }

    [Doc("The unit in which the value is shown; 1 if zero.")]
    [Default("\"0\"")]
    [JsonPropertyName("divisor"), Field(3)]
    public Quantity? Divisor { get; init; }
}

[ApiType("io.k8s.api.core.v1.ConfigMapKeySelector", MapType = "atomic")]
public sealed partial record ConfigMapKeySelector : ApiRecord
{
    [Doc("Name of the ConfigMap.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("The key to read.")]
    [JsonPropertyName("key"), Field(2, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("Whether the ConfigMap or key may be absent.")]
    [JsonPropertyName("optional"), Field(3)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.SecretKeySelector", MapType = "atomic")]
public sealed partial record SecretKeySelector : ApiRecord
{
    [Doc("Name of the Secret.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("The key to read.")]
    [JsonPropertyName("key"), Field(2, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("Whether the Secret or key may be absent.")]
    [JsonPropertyName("optional"), Field(3)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.FileKeySelector", MapType = "atomic")]
public sealed partial record FileKeySelector : ApiRecord
{
    [JsonPropertyName("volumeName"), Field(1, Required = true)]
    public string VolumeName { get => field ?? ""; init; }

    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("key"), Field(3, Required = true)]
    public string Key { get => field ?? ""; init; }

    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.EnvFromSource")]
public sealed partial record EnvFromSource : ApiRecord
{
    [Doc("Put in front of each key.")]
    [JsonPropertyName("prefix"), Field(1)]
    public string? Prefix { get; init; }

    [Doc("The ConfigMap to read.")]
    [JsonPropertyName("configMapRef"), Field(2)]
    public ConfigMapEnvSource? ConfigMapRef { get; init; }

    [Doc("The Secret to read.")]
    [JsonPropertyName("secretRef"), Field(3)]
    public SecretEnvSource? SecretRef { get; init; }
}

[ApiType("io.k8s.api.core.v1.ConfigMapEnvSource")]
public sealed partial record ConfigMapEnvSource : ApiRecord
{
    [Doc("Name of the ConfigMap.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [JsonPropertyName("optional"), Field(2)]
    public bool? Optional { get; init; }
}

[ApiType("io.k8s.api.core.v1.SecretEnvSource")]
public sealed partial record SecretEnvSource : ApiRecord
{
    [Doc("Name of the Secret.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [JsonPropertyName("optional"), Field(2)]
    public bool? Optional { get; init; }
}
