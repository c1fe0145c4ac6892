using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Testing.Protocol;
using SimulatorRule = MiniKube.Node.Simulator.Behaviors.PodRule;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>The requests and responses that are not in <see cref="ProtocolJson"/>, because the library does not have their types.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(ClusterSettings))]
[JsonSerializable(typeof(PodRuleSpec))]
[JsonSerializable(typeof(ItemList<SimulatorRule>))]
internal sealed partial class RouteBodies : JsonSerializerContext;
