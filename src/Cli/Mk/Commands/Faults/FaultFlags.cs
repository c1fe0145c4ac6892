using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands.Faults;

/// <summary>The flags that describe a fault. In JSON they have the same names in camel case. The cluster checks their values.</summary>
internal sealed class FaultFlags
{
    private static readonly string[] Writes = ["create", "update", "patch", "delete", "deletecollection"];

    public IReadOnlyList<Option> All { get; } =
    [
        Text("--user-agent", "TEXT", "only requests whose User-Agent contains this text"),
        Text("--resource", "TYPE", "only this resource, such as deploy, widgets.example.com or pods/status"),
        new Option<string?>("--namespace", "-n") { HelpName = "NAME", Description = "only this namespace (default: all)" },
        Text("--name", "NAME", "only this object; a final * stands for any text"),
        Text("--verbs", "LIST", "only these verbs, separated by commas", ["get", "list", "watch", .. Writes]),
        Text("--delay", "DURATION", "for lag: how late events are (default: until the fault is cleared)"),
        Number("--revision", "for rewind: the resourceVersion to go back to (default: the current one)"),
        Text("--retry-after", "DURATION", "for throttle: the Retry-After header (default 1s)"),
        new Option<bool>("--touch") { Description = "for conflict: give the object a new resourceVersion, so that an event follows" },
        Number("--times", "how many requests or watches to affect (default: all, or one request with --at-write)"),
        Text("--duration", "DURATION", "release the fault this long after it has started"),
        Number("--at-write", "start at the client's Nth successful write from now"),
        Text("--at-user", "USER", "count the writes of this user instead"),
        Text("--at-verb", "VERB", "count only writes with this verb", Writes),
        Text("--at-resource", "TYPE", "count only writes to this resource"),
        Text("--at-namespace", "NAME", "count only writes in this namespace"),
        Text("--at-name", "NAME", "count only writes to this object"),
        new Option<bool>("--only-changes") { Description = "do not count writes that change nothing" },
    ];

    /// <summary>The arguments that add a fault again, without its user.</summary>
    public static string Format(JsonObject fault) => string.Join(' ', fault.Where(member => member.Key != "user").Select(member =>
        (member.Key, Flag: JsonNamingPolicy.KebabCaseLower.ConvertName(member.Key), member.Value) switch
        {
            ("kind", _, var kind) => $"{kind}",
            (_, var flag, JsonArray list) => $"--{flag}={string.Join(',', list.Select(item => $"{item}"))}",
            (_, var flag, var value) when value?.GetValueKind() == JsonValueKind.True => $"--{flag}",
            (_, var flag, var value) => $"--{flag}={Installation.Quote($"{value}")}",
        }));

    public JsonObject Read(ParseResult arguments, string kind, string user)
    {
        var fault = new JsonObject { ["kind"] = kind, ["user"] = user };
        foreach (var option in All)
        {
            if (ValueOf(arguments, option) is { } value) fault[MemberName(option)] = value;
        }

        return fault;
    }

    private static JsonNode? ValueOf(ParseResult arguments, Option option) => option switch
    {
        Option<bool> flag => arguments.GetValue(flag) ? true : null,
        Option<long?> number => arguments.GetValue(number),
        _ => arguments.GetValue((Option<string?>)option) switch
        {
            { } verbs when option.Name == "--verbs" => new JsonArray([.. verbs.Split(',').Select(verb => (JsonNode)verb)]),
            var text => (JsonNode?)text,
        },
    };

    private static string MemberName(Option option) =>
        string.Concat(option.Name[2..].Split('-').Select((word, i) => i == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]));

    private static Option<string?> Text(string name, string helpName, string description, params string[] completions) =>
        new(name) { HelpName = helpName, Description = description, CompletionSources = { completions } };

    private static Option<long?> Number(string name, string description) => new(name) { HelpName = "N", Description = description };
}
