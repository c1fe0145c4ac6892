using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;

namespace MiniKube.Cli.Mk.Commands.Verbs.Waiting;

/// <summary><c>mk wait --for=condition=Ready|delete|create|jsonpath=…</c>. Each object must reach the goals, one after another.</summary>
public sealed class WaitCommand(TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly ObjectChoice _choice =
        new("TYPE NAME..., TYPE/NAME..., or TYPE with -l or --all", ChosenBy.Anything) { IsRecursive = true };
    private readonly Option<string[]> _goals =
        new("--for") { Description = "what to wait for: delete|create|condition=NAME[=VALUE]|jsonpath={PATH}[=VALUE]; can be repeated" };
    private readonly DurationOption _timeout =
        new("--timeout", "length of time to wait before giving up (0s checks once, and a negative time waits forever)", "30s");

    public static Command Build(TimeProvider time)
    {
        var wait = new WaitCommand(time);
        var command = new Command("wait", "Wait for a specific condition on one or many resources") { wait._goals, wait._timeout };
        return new Connection().Verb(wait._choice.AddTo(command), wait.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        List<WaitGoal> goals = [.. (arguments.GetValue(_goals) ?? []).Select(WaitGoal.Parse)];
        if (goals.Count == 0) throw new CommandException("unrecognized condition: []");
        var timeout = _timeout.Read(arguments);
        // A negative time has no limit here, and zero has no time.
        using var limit =
            DurationOption.Limit(timeout < TimeSpan.Zero ? TimeSpan.Zero : timeout == TimeSpan.Zero ? TimeSpan.MinValue : timeout);
        var objects = await ChosenObjects.ResolveAsync(session, _choice.QueryOfSelectorOrAll(arguments), cancellationToken);
        if (goals.Contains(WaitGoal.Creation)) await WaitForCreationAsync(objects, limit.Token, cancellationToken);
        var mayBeAbsent = objects.Failures.IgnoresNotFound = goals.Contains(WaitGoal.Deletion);

        // All objects are found first, so that one that is deleted while another is waited for counts too.
        var found = await objects.ReadAsync(ObjectReading.Live, cancellationToken).ToListAsync(cancellationToken);
        if (found.Count == 0 && objects.Failures.Count == 0 && !mayBeAbsent) throw new CommandException("no matching resources found");
        foreach (var (address, item, _) in found)
        {
            await objects.Failures.TryAsync(async () =>
            {
                foreach (var goal in goals)
                {
                    if (!await ReachesAsync(session, address, item, goal, limit.Token, cancellationToken))
                        throw timeout == TimeSpan.Zero
                            ? new CommandException($"condition not met for {address.InErrors}") : address.TimedOut();
                    await Console.Out.WriteLineAsync($"{address.Display} condition met", CancellationToken.None);
                }
            });
        }

        return await objects.Failures.ReportAsync();
    }

    /// <summary>An object is also deleted if another one has taken its name, as the next pod of a StatefulSet does.</summary>
    private Task<bool> ReachesAsync(ApiSession session, ObjectAddress address, JsonObject first, WaitGoal goal, CancellationToken limit,
        CancellationToken cancellationToken) =>
        goal == WaitGoal.Creation ? Task.FromResult(true) : new ObjectWatch(session, time).UntilAsync(address,
            item => goal.IsMet(goal == WaitGoal.Deletion && !IsSame(item, first) ? null : item), limit, cancellationToken);

    private static bool IsSame(JsonObject? item, JsonObject other) =>
        JsonNode.DeepEquals(item?["metadata"]?["uid"], other["metadata"]?["uid"]);

    /// <summary>Waits until all named objects exist, or a selector has found one. Any other error ends the wait.</summary>
    private async Task WaitForCreationAsync(ChosenObjects objects, CancellationToken limit, CancellationToken cancellationToken)
    {
        while (await objects.ReadAsync(ObjectReading.Live, cancellationToken).CountAsync(cancellationToken) is var count
            && (objects.Failures.Count > 0 ? objects.Failures.AreAllNotFound : count == 0))
        {
            if (limit.IsCancellationRequested) throw new CommandException("timed out waiting for the condition");
            objects.Failures.Clear();
            await Task.Delay(Pause, time, cancellationToken);
        }

        objects.Failures.Clear(); // they occur again when the objects are read
    }
}
