using System.Text.Json.Serialization;
using MiniKube.Addons.Console.Commands;
using MiniKube.Addons.Console.Traffic;
using MiniKube.Addons.Console.Watching;

namespace MiniKube.Addons.Console;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CommandRequest))]
[JsonSerializable(typeof(CommandResult))]
[JsonSerializable(typeof(Dictionary<string, double>))]
[JsonSerializable(typeof(Dictionary<string, Outcome>))]
[JsonSerializable(typeof(DrillView))]
[JsonSerializable(typeof(LogPart))]
[JsonSerializable(typeof(NodeCards))]
[JsonSerializable(typeof(ObjectsView))]
[JsonSerializable(typeof(TimelineEntry))]
internal sealed partial class ConsoleJson : JsonSerializerContext;
