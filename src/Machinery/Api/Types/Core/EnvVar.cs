using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("An environment variable of a container, with a fixed value or one that is looked up when the container starts.")]
[ApiType("io.k8s.api.core.v1.EnvVar")]
public sealed partial record EnvVar : ApiRecord
{
    [Doc("What the process reads the variable as, such as LOG_LEVEL; any printable ASCII characters except =.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Its value; $(NAME) refers to variables defined before.")]
    [JsonPropertyName("value"), Field(2)]
    public string? Value { get; init; }

    [Doc("Where the value comes from, if not given directly.")]
    [JsonPropertyName("valueFrom"), Field(3)]
    public EnvVarSource? ValueFrom { get; init; }
}

[Doc("Where the value of an environment variable is looked up. Set exactly one of the members.")]
[ApiType("io.k8s.api.core.v1.EnvVarSource")]
public sealed partial record EnvVarSource : ApiRecord
{
    [Doc("A field of the pod, such as metadata.name, spec.nodeName or status.podIP.")]
    [JsonPropertyName("fieldRef"), Field(1)]
    public ObjectFieldSelector? FieldRef { get; init; }

    [Doc("A request or limit of a container, such as limits.memory.")]
    [JsonPropertyName("resourceFieldRef"), Field(2)]
    public ResourceFieldSelector? ResourceFieldRef { get; init; }

    [Doc("A key of a ConfigMap.")]
    [JsonPropertyName("configMapKeyRef"), Field(3)]
    public ConfigMapKeySelector? ConfigMapKeyRef { get; init; }

    [Doc("A key of a Secret.")]
    [JsonPropertyName("secretKeyRef"), Field(4)]
    public SecretKeySelector? SecretKeyRef { get; init; }

    [Doc("A variable from a file of KEY=VALUE lines in an emptyDir volume, which an init container can write.")]
    [JsonPropertyName("fileKeyRef"), Field(5)]
    public FileKeySelector? FileKeyRef { get; init; }
}

[Doc("Picks a field of the pod itself, such as its name or IP address.")]
[ApiType("io.k8s.api.core.v1.ObjectFieldSelector", MapType = "atomic")]
public sealed partial record ObjectFieldSelector : ApiRecord
{
    [Doc("The API version whose field names the path uses; v1 by default.")]
    [Default("\"v1\"")]
    [JsonPropertyName("apiVersion"), Field(1)]
    public string? ApiVersion { get; init; }

    [Doc("Path of the field, such as metadata.name.")]
    [JsonPropertyName("fieldPath"), Field(2, Required = true, Zero = Zero.Implied)]
    public string FieldPath { get => field ?? ""; init; }
}

[Doc("Picks a request or limit of a container, such as its memory limit.")]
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

[Doc("Picks one value of a ConfigMap in the pod's namespace.")]
[ApiType("io.k8s.api.core.v1.ConfigMapKeySelector", MapType = "atomic")]
public sealed partial record ConfigMapKeySelector : ApiRecord
{
    [Doc("The ConfigMap to read, which must be in the pod's namespace.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("The entry whose value the variable gets.")]
    [JsonPropertyName("key"), Field(2, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("Whether the ConfigMap or key may be absent.")]
    [JsonPropertyName("optional"), Field(3)]
    public bool? Optional { get; init; }
}

[Doc("Picks one value of a Secret in the pod's namespace.")]
[ApiType("io.k8s.api.core.v1.SecretKeySelector", MapType = "atomic")]
public sealed partial record SecretKeySelector : ApiRecord
{
    [Doc("The Secret to read, which must be in the pod's namespace.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("The entry whose value the variable gets.")]
    [JsonPropertyName("key"), Field(2, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("Whether the Secret or key may be absent.")]
    [JsonPropertyName("optional"), Field(3)]
    public bool? Optional { get; init; }
}

[Doc("Picks one variable from a file of KEY=VALUE lines in a volume.")]
[ApiType("io.k8s.api.core.v1.FileKeySelector", MapType = "atomic")]
public sealed partial record FileKeySelector : ApiRecord
{
    [Doc("The pod's emptyDir volume that contains the file. The container does not have to mount it.")]
    [JsonPropertyName("volumeName"), Field(1, Required = true)]
    public string VolumeName { get => field ?? ""; init; }

    [Doc("The path of the file, relative to the root of the volume and without '..'.")]
    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [Doc("The variable in the file whose value is used.")]
    [JsonPropertyName("key"), Field(3, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("If true, a missing file or key leaves the variable unset; otherwise the container does not start.")]
    [JsonPropertyName("optional"), Field(4)]
    public bool? Optional { get; init; }
}

[Doc("Turns every key of a ConfigMap or Secret into an environment variable.")]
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

[Doc("A ConfigMap whose keys all become environment variables.")]
[ApiType("io.k8s.api.core.v1.ConfigMapEnvSource")]
public sealed partial record ConfigMapEnvSource : ApiRecord
{
    [Doc("The ConfigMap to read, which must be in the pod's namespace.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("If true, the container starts even if the ConfigMap does not exist.")]
    [JsonPropertyName("optional"), Field(2)]
    public bool? Optional { get; init; }
}

[Doc("A Secret whose keys all become environment variables.")]
[ApiType("io.k8s.api.core.v1.SecretEnvSource")]
public sealed partial record SecretEnvSource : ApiRecord
{
    [Doc("The Secret to read, which must be in the pod's namespace.")]
    [JsonPropertyName("name"), Field(1, Inside = 1)]
    public string? Name { get; init; }

    [Doc("If true, the container starts even if the Secret does not exist.")]
    [JsonPropertyName("optional"), Field(2)]
    public bool? Optional { get; init; }
}
