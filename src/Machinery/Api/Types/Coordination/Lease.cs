using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Coordination;

[Doc("A claim to something, held for a time: leadership or being alive.")]
[ApiType("io.k8s.api.coordination.v1.Lease")]
[ApiKind("coordination.k8s.io", "v1", "Lease")]
public sealed partial record Lease : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("Who holds it and since when.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public LeaseSpec? Spec { get; init; }
}

[Doc("The holder of a Lease, and the times from which others can tell whether it has expired.")]
[ApiType("io.k8s.api.coordination.v1.LeaseSpec")]
public sealed partial record LeaseSpec : ApiRecord
{
    [Doc("Who holds the lease now, such as the name of a node or of the leading process.")]
    [JsonPropertyName("holderIdentity"), Field(1, Zero = Zero.Kept)]
    public string? HolderIdentity { get; init; }

    [Doc("Seconds without renewal after which others may take it.")]
    [JsonPropertyName("leaseDurationSeconds"), Field(2)]
    public int? LeaseDurationSeconds { get; init; }

    [Doc("When the holder got it.")]
    [JsonPropertyName("acquireTime"), Field(3)]
    public MicroTime? AcquireTime { get; init; }

    [Doc("When it was last renewed.")]
    [JsonPropertyName("renewTime"), Field(4)]
    public MicroTime? RenewTime { get; init; }

    [Doc("How often the holder has changed.")]
    [JsonPropertyName("leaseTransitions"), Field(5)]
    public int? LeaseTransitions { get; init; }

    [Doc("How coordinated leader election picks the holder, such as OldestEmulationVersion. If unset, candidates compete for the lease.")]
    [JsonPropertyName("strategy"), Field(6, Zero = Zero.Kept)]
    public string? Strategy { get; init; }

    [Doc("Asks the holder to hand over to this better candidate. Needs strategy.")]
    [JsonPropertyName("preferredHolder"), Field(7, Zero = Zero.Kept)]
    public string? PreferredHolder { get; init; }
}

[ApiType("io.k8s.api.coordination.v1.LeaseList")]
[ApiKind("coordination.k8s.io", "v1", "LeaseList")]
public sealed partial record LeaseList : ApiRecord, IKubeList<Lease>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Lease> Items { get => field ?? []; init; }
}
