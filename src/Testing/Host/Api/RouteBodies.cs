using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Faults;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Host.Local;
using MiniKube.Testing.Host.Manifests;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Host.Searching;
using MiniKube.Testing.Host.Serving;
using MiniKube.Testing.Host.Simulation;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Api;

internal sealed record ItemList<T>(IEnumerable<T> Items);

/// <summary>The types of all requests and responses. A member of a request that has a default needs <c>set</c>: the generated reader
/// overwrites an <c>init</c> member even if it is absent.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(ClusterSettings))]
[JsonSerializable(typeof(ClusterAccess))]
[JsonSerializable(typeof(CopyRequest))]
[JsonSerializable(typeof(LogLines))]
[JsonSerializable(typeof(KubeconfigRequest))]
[JsonSerializable(typeof(FaultSpec))]
[JsonSerializable(typeof(ItemList<FaultReport>))]
[JsonSerializable(typeof(WriteList))]
[JsonSerializable(typeof(ItemList<ResourceReads>))]
[JsonSerializable(typeof(ManifestRequest))]
[JsonSerializable(typeof(ItemList<ManifestObject>))]
[JsonSerializable(typeof(FoundResource))]
[JsonSerializable(typeof(RestRequest))]
[JsonSerializable(typeof(RestResult))]
[JsonSerializable(typeof(OperatorState))]
[JsonSerializable(typeof(History))]
[JsonSerializable(typeof(StateRequest))]
[JsonSerializable(typeof(ItemList<ObjectState>))]
[JsonSerializable(typeof(PodRuleSpec))]
[JsonSerializable(typeof(PodRuleFile))]
[JsonSerializable(typeof(ItemList<PodRule>))]
[JsonSerializable(typeof(NewNodeRequest))]
[JsonSerializable(typeof(NodeStateRequest))]
[JsonSerializable(typeof(LocalRequest))]
[JsonSerializable(typeof(ReadinessRequest))]
[JsonSerializable(typeof(SessionLine))]
internal sealed partial class RouteBodies : JsonSerializerContext;
