using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Commands.Verbs.Waiting;

/// <summary>A value of <c>--for</c>.</summary>
/// <param name="IsMet">Gets null for an object that does not exist.</param>
internal sealed partial record WaitGoal(Func<JsonObject?, bool> IsMet)
{
    public static readonly WaitGoal Creation = new(item => item is not null);
    public static readonly WaitGoal Deletion = new(item => item is null);

    private static readonly JsonPathExpression Conditions = JsonPathExpression.Parse(".status.conditions[*]");
    private static readonly JsonPathExpression Status = JsonPathExpression.Parse(".status");

    /// <exception cref="CommandException">The text is not a goal; in kubectl's words.</exception>
    public static WaitGoal Parse(string text) => text.Split('=', 2) switch
    {
        [var word] when Is(word, "delete") => Deletion,
        [var word] when Is(word, "create") => Creation,
        [var word, var condition] when Is(word, "condition") => OfCondition(condition.Split('=', 2)),
        ["jsonpath", var path] => OfPath(SingleEquals().Split(path)),
        _ => throw new CommandException($"unrecognized condition: {GoText.Quote(text)}"),
    };

    /// <summary>A condition that was reported for an older generation of the object does not count.</summary>
    private static WaitGoal OfCondition(string[] parts) => new(item =>
    {
        if (item is null) return false;
        var condition = Conditions.Select(item, item).OfType<JsonObject>().FirstOrDefault(c => Is($"{c["type"]}", parts[0]));
        if (condition is null) return false;
        var observed = Number(condition, "observedGeneration") ?? Number(StatusOf(item), "observedGeneration");
        return !(observed < Number(item["metadata"], "generation")) && Is($"{StatusOf(condition)}", parts.ElementAtOrDefault(1) ?? "true");
    });

    private static WaitGoal OfPath(string[] parts)
    {
        if (parts.Length > 2)
        {
            throw new CommandException(
                "jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'");
        }

        var value = parts.ElementAtOrDefault(1)?.Trim('\'', '"');
        if (value is "")
            throw new CommandException(
                "jsonpath wait has to have a value after equal sign, like --for=jsonpath='{.status.readyReplicas}'=3");
        var path = parts[0].Length > 0
            ? RelaxedPath.Parse(parts[0].Trim('\''))
            : throw new CommandException("jsonpath expression cannot be empty");
        return new(item => item is not null && path.Select(item, item).Take(2).ToList() switch
        {
            [] => false,
            [_, _] => throw new CommandException("given jsonpath expression matches more than one value"),
            _ when value is null => true,
            [JsonObject or JsonArray] => throw new CommandException("jsonpath leads to a nested object or list which is not supported"),
            var found => GoValue.Of(found[0]).Trim() == value.Trim(),
        });
    }

    private static JsonNode? StatusOf(JsonObject item) => Status.Select(item, item).FirstOrDefault();

    private static long? Number(JsonNode? parent, string name) =>
        (parent as JsonObject)?[name] is JsonValue value && value.GetValueKind() == JsonValueKind.Number
            && value.TryGetValue(out long number)
            ? number
            : null;

    private static bool Is(string text, string wanted) => string.Equals(text, wanted, StringComparison.OrdinalIgnoreCase);

    /// <summary>The comparisons in a filter do not end the path.</summary>
    [GeneratedRegex("(?<![=!<>])=(?!=)")]
    private static partial Regex SingleEquals();
}
