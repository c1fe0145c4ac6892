using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("The version at which a list was read, and how to get its next page.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta")]
public sealed partial record ListMeta : ApiRecord
{
    [Doc("Once the URL of the list; no longer set.")]
    [JsonPropertyName("selfLink"), Field(1)]
    public string? SelfLink { get; init; }

    [Doc("The state at which the list was read.")]
    [JsonPropertyName("resourceVersion"), Field(2)]
    public string? ResourceVersion { get; init; }

    [Doc("Pass it in the next request to get the next part of the list.")]
    [JsonPropertyName("continue"), Field(3)]
    public string? Continue { get; init; }

    [Doc("How many items are still to come, if known.")]
    [JsonPropertyName("remainingItemCount"), Field(4)]
    public long? RemainingItemCount { get; init; }

    [Doc("Present if the request asked for one shard, so that the list is only a part of the collection. Alpha.")]
    [JsonPropertyName("shardInfo"), Field(5)]
    public ShardInfo? ShardInfo { get; init; }
}

[Doc("Says which part of a collection a sharded list contains.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.ShardInfo")]
public sealed partial record ShardInfo : ApiRecord
{
    [Doc("The shardSelector that the request was made with.")]
    [JsonPropertyName("selector"), Field(1, Required = true)]
    public string Selector { get => field ?? ""; init; }
}
