using System.Text.Json.Serialization;

namespace MiniKube.Addons.Console.Watching;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ListPage))]
[JsonSerializable(typeof(LogPart))]
[JsonSerializable(typeof(long[]))]
[JsonSerializable(typeof(NodeCards))]
[JsonSerializable(typeof(ObjectsView))]
[JsonSerializable(typeof(TimelineEntry))]
internal sealed partial class ConsoleJson : JsonSerializerContext;
