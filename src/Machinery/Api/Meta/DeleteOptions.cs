using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("The body of a delete request: how long to wait, what must hold, and what happens to dependents.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions")]
public sealed partial record DeleteOptions : ApiRecord
{
    [Doc("The API version of these options, such as v1; may be left out.")]
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [Doc("DeleteOptions; may be left out.")]
    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [Doc("Seconds to wait; zero deletes at once.")]
    [JsonPropertyName("gracePeriodSeconds"), Field(1)]
    public long? GracePeriodSeconds { get; init; }

    [Doc("What must hold for the delete to be done.")]
    [JsonPropertyName("preconditions"), Field(2)]
    public Preconditions? Preconditions { get; init; }

    [Doc("True keeps the objects that this one owns. Deprecated: use propagationPolicy.")]
    [JsonPropertyName("orphanDependents"), Field(3)]
    public bool? OrphanDependents { get; init; }

    [Doc("Orphan, Background or Foreground: what happens to dependents.")]
    [JsonPropertyName("propagationPolicy"), Field(4)]
    public string? PropagationPolicy { get; init; }

    [Doc("All: check everything, change nothing.")]
    [JsonPropertyName("dryRun"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? DryRun { get; init; }

    [Doc("Deletes an object that can no longer be read from storage, and skips its finalizers. This can break the cluster, and needs an alpha feature gate.")]
    [JsonPropertyName("ignoreStoreReadErrorWithClusterBreakingPotential"), Field(6)]
    public bool? IgnoreStoreReadErrorWithClusterBreakingPotential { get; init; }
}

[Doc("Guards a delete against removing an object that was changed or replaced; a mismatch is answered with 409 Conflict.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions")]
public sealed partial record Preconditions : ApiRecord
{
    [Doc("The uid the object must have.")]
    [JsonPropertyName("uid"), Field(1)]
    public string? Uid { get; init; }

    [Doc("The resourceVersion the object must have.")]
    [JsonPropertyName("resourceVersion"), Field(2)]
    public string? ResourceVersion { get; init; }
}
