using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Testing.Protocol;

internal sealed record ItemList<T>(IEnumerable<T> Items);

/// <summary>The requests and responses that the library and the host exchange. The host reads them with stricter options of its own.
/// </summary>
/// <remarks>A member of a request that has a default needs <c>set</c>, because the generated reader overwrites an <c>init</c> member even
/// if it is absent.</remarks>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, MaxDepth = MaxDepth)]
[JsonSerializable(typeof(ClusterRequest))]
[JsonSerializable(typeof(ClusterAccess))]
[JsonSerializable(typeof(LogLines))]
[JsonSerializable(typeof(CopyRequest))]
[JsonSerializable(typeof(CopyResult))]
[JsonSerializable(typeof(KubeconfigRequest))]
[JsonSerializable(typeof(ServerCertificate))]
[JsonSerializable(typeof(ManifestRequest))]
[JsonSerializable(typeof(ItemList<ManifestObject>))]
[JsonSerializable(typeof(FoundResource))]
[JsonSerializable(typeof(NewNodeRequest))]
[JsonSerializable(typeof(NodeStateRequest))]
[JsonSerializable(typeof(PodRuleFile))]
[JsonSerializable(typeof(FaultSpec))]
[JsonSerializable(typeof(ItemList<FaultReport>))]
[JsonSerializable(typeof(WriteList))]
[JsonSerializable(typeof(ItemList<JournalEntry>))]
[JsonSerializable(typeof(ItemList<ResourceReads>))]
[JsonSerializable(typeof(RestRequest))]
[JsonSerializable(typeof(RestResult))]
[JsonSerializable(typeof(StateRequest))]
[JsonSerializable(typeof(ItemList<ObjectState>))]
[JsonSerializable(typeof(History))]
[JsonSerializable(typeof(OperatorState))]
[JsonSerializable(typeof(UsageReport))]
[JsonSerializable(typeof(LocalRequest))]
[JsonSerializable(typeof(SessionLine))]
[JsonSerializable(typeof(ReadinessRequest))]
[JsonSerializable(typeof(CallRequest))]
[JsonSerializable(typeof(CallResult))]
[JsonSerializable(typeof(ItemList<int>))]
internal sealed partial class ProtocolJson : JsonSerializerContext
{
    /// <summary>As deep as the API server allows. The schemas of definitions exceed .NET's default.</summary>
    public const int MaxDepth = 10_000;
}
