using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Credentials;
using MiniKube.Testing.Host.Faults;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Host.Local;
using MiniKube.Testing.Host.Manifests;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Host.Searching;
using MiniKube.Testing.Host.Simulation;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>The types of all requests and responses below <c>/testing/</c>.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(KubeconfigRequest))]
[JsonSerializable(typeof(FaultSpec))]
[JsonSerializable(typeof(ItemList<FaultReport>))]
[JsonSerializable(typeof(WriteList))]
[JsonSerializable(typeof(ItemList<JournalEntry>))]
[JsonSerializable(typeof(ItemList<int>))]
[JsonSerializable(typeof(ItemList<ResourceReads>))]
[JsonSerializable(typeof(ManifestRequest))]
[JsonSerializable(typeof(ItemList<ManifestObject>))]
[JsonSerializable(typeof(FoundResource))]
[JsonSerializable(typeof(RestRequest))]
[JsonSerializable(typeof(RestResult))]
[JsonSerializable(typeof(OperatorState))]
[JsonSerializable(typeof(UsageReport))]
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
[JsonSerializable(typeof(CallRequest))]
[JsonSerializable(typeof(CallResult))]
internal sealed partial class RouteBodies : JsonSerializerContext;
