using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk wait --for=condition=Ready|delete|create|jsonpath=…</c>.</summary>
public sealed class WaitCommand(TimeProvider time)
{
    private static readonly JsonPathExpression Conditions = JsonPathExpression.Parse(".status.conditions[*]");
    private static readonly JsonPathExpression ConditionType = JsonPathExpression.Parse(".type");
    private static readonly JsonPathExpression ConditionStatus = JsonPathExpression.Parse(".status");

    private readonly ObjectChoice _choice = new("TYPE NAME..., TYPE/NAME..., or TYPE with -l or --all");
    private readonly Option<string> _goal =
        new("--for")
        {
            Description = "condition to wait for: delete|create|condition=NAME[=VALUE]|jsonpath={PATH}[=VALUE]",
            DefaultValueFactory = _ => "",
        };
    private readonly Option<string> _timeout = new("--timeout")
    {
        Description = "length of time to wait before giving up, such as 60s",
        DefaultValueFactory = _ => "30s",
    };

    public static Command Build(TimeProvider time)
    {
        var wait = new WaitCommand(time);
        return new Connection().Verb(
            wait._choice.AddTo(
                new Command("wait", "Wait for a specific condition on one or many resources") { wait._goal, wait._timeout }),
                wait.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var met = Goal(arguments.GetValue(_goal)!);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var span = arguments.GetValue(_timeout)!.StartsWith('-')
            ? TimeSpan.FromDays(7)
            : ShortDuration.Parse(arguments.GetValue(_timeout)!);
        var addresses = await _choice.AddressesAsync(session, arguments, [], cancellationToken);
        var mayBeAbsent = arguments.GetValue(_goal)! is "delete" or "create";
        // Nothing is printed about objects that are already absent.
        List<ObjectAddress> present = [];
        foreach (var address in addresses)
        {
            if (await ObjectAddress.TryGetAsync(session, address, cancellationToken) is not null || arguments.GetValue(_goal) == "create")
                present.Add(address);
            else if (!mayBeAbsent)
                throw new CommandLineException($"Error from server (NotFound): {address.Type.GroupResource} \"{address.Name}\" not found");
        }

        if (span > TimeSpan.Zero) limit.CancelAfter(span);
        var results = await Task.WhenAll(present.Select(a => WaitAsync(session, a, met, once: span == TimeSpan.Zero, limit.Token)));
        return results.All(r => r) ? 0 : 1;
    }

    private static Func<JsonObject?, bool> Goal(string text)
    {
        if (text is "delete") return o => o is null;
        if (text is "create") return o => o is not null;
        if (text.StartsWith("condition=", StringComparison.OrdinalIgnoreCase))
        {
            var parts = text[10..].Split('=', 2);
            var wanted = parts.Length > 1 ? parts[1] : "true";
            return o => o is not null
                && Conditions.Select(o, o).OfType<JsonObject>().Any(c => Is(ConditionType, c, parts[0]) && Is(ConditionStatus, c, wanted));
        }

        if (!text.StartsWith("jsonpath=", StringComparison.Ordinal)) throw new CommandException($"unrecognized condition: \"{text}\"");
        var close = text.LastIndexOf('}');
        var path = JsonPathExpression.Parse(text[9..(close + 1)].Trim('\'', '{', '}'));
        var value = close + 1 < text.Length && text[close + 1] == '=' ? text[(close + 2)..].Trim('\'', '"') : null;
        return o => o is not null && path.Select(o, o).Any(n => value is null || JsonPathExpression.Text(n) == value);
    }

    private static bool Is(JsonPathExpression member, JsonObject condition, string wanted) =>
        member.Select(condition, condition).Any(v => string.Equals(JsonPathExpression.Text(v), wanted, StringComparison.OrdinalIgnoreCase));

    private async Task<bool> WaitAsync(ApiSession session, ObjectAddress address, Func<JsonObject?, bool> met, bool once,
        CancellationToken cancellationToken)
    {
        try
        {
            while (!met(await ObjectAddress.TryGetAsync(session, address, cancellationToken)))
                await (once ? throw new OperationCanceledException() : Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken));
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"error: timed out waiting for the condition on {address.Type.Plural}/{address.Name}");
            return false;
        }

        await Console.Out.WriteLineAsync($"{address.Display} condition met");
        return true;
    }
}
