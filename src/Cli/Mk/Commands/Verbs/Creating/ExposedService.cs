using System.Globalization;
using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary>The Service that <c>expose</c> and <c>run --expose</c> create.</summary>
internal sealed record ExposedService(string Name, IReadOnlyDictionary<string, string> Selector, IReadOnlyList<int> Ports)
{
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>The protocols of a port. If there are none, it is TCP.</summary>
    public Func<int, IReadOnlyList<string>> Protocols { get; init; } = _ => [];

    public string? TargetPort { get; init; }

    /// <summary>Further members of the spec. Those that are null or empty are left out.</summary>
    public IReadOnlyDictionary<string, JsonNode?> More { get; init; } = new Dictionary<string, JsonNode?>();

    /// <exception cref="CommandException">The text is not a number.</exception>
    public static int ParsePort(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var port)
        ? port
        : throw new CommandException($"invalid port \"{text}\": not a number");

    public JsonObject ToJson()
    {
        var item = Generator.Object("v1", "Service", Name);
        if (Labels is { Count: > 0 }) item["metadata"]!["labels"] = Labels.ToJson();
        var spec = new JsonObject(More.Where(m => $"{m.Value}".Length > 0)) { ["selector"] = Selector.ToJson() };
        if (Ports.Count > 0) spec["ports"] = new JsonArray([.. Ports.SelectMany(PortsFor)]);
        item["spec"] = spec;
        item["status"] = new JsonObject { ["loadBalancer"] = new JsonObject() };
        return item;
    }

    /// <summary>Ports need names only if there are several.</summary>
    private IEnumerable<JsonObject> PortsFor(int number, int index)
    {
        var protocols = Protocols(number);
        foreach (var protocol in protocols.DefaultIfEmpty("TCP"))
        {
            JsonNode target = string.IsNullOrEmpty(TargetPort) ? number : Workloads.Amount(TargetPort);
            var port = new JsonObject { ["port"] = number, ["protocol"] = protocol, ["targetPort"] = target };
            if (protocols.Count > 1) port["name"] = $"port-{index + 1}-{protocol.ToLowerInvariant()}";
            else if (Ports.Count > 1) port["name"] = $"port-{index + 1}";
            yield return port;
        }
    }
}
