using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Apps;

[Doc("A snapshot of a controller's state, for rollback.")]
[ApiType("io.k8s.api.apps.v1.ControllerRevision")]
[ApiKind("apps", "v1", "ControllerRevision")]
public sealed partial record ControllerRevision : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The saved state, such as the pod template of a StatefulSet or DaemonSet; cannot change.")]
    [JsonPropertyName("data"), Field(2, Required = true)]
    public JsonElement? Data { get; init; }

    [Doc("The position of this snapshot in its owner's history, as kubectl rollout history shows it.")]
    [JsonPropertyName("revision"), Field(3, Zero = Zero.Implied)]
    public long Revision { get; init; }
}

[ApiType("io.k8s.api.apps.v1.ControllerRevisionList")]
[ApiKind("apps", "v1", "ControllerRevisionList")]
public sealed partial record ControllerRevisionList : ApiRecord, IKubeList<ControllerRevision>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ControllerRevision> Items { get => field ?? []; init; }
}
