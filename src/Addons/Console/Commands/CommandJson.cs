using System.Text.Json.Serialization;

namespace MiniKube.Addons.Console.Commands;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CommandRequest))]
[JsonSerializable(typeof(CommandResult))]
[JsonSerializable(typeof(DrillView))]
internal sealed partial class CommandJson : JsonSerializerContext;
