using System.Text.Json.Serialization;

namespace MiniKube.Addons.Console.Traffic;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Dictionary<string, double>))]
[JsonSerializable(typeof(Dictionary<string, Outcome>))]
internal sealed partial class TrafficJson : JsonSerializerContext;
