using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Serving;

/// <summary>The types of all requests and responses of the <see cref="ControlServer"/>.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(ClusterSettings))]
[JsonSerializable(typeof(ClusterAccess))]
[JsonSerializable(typeof(CopyRequest))]
[JsonSerializable(typeof(LogLines))]
internal sealed partial class ControlBodies : JsonSerializerContext;
