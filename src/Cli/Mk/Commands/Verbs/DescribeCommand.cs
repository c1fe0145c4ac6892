using System.CommandLine;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>
/// <c>mk describe</c>: an object as text, what belongs to it, and the events about it. Kinds without a form of their own are shown member
/// by member.
/// </summary>
public sealed class DescribeCommand(TimeProvider time)
{
    private readonly ObjectChoice _choice =
        new("TYPE [NAME...] or TYPE/NAME", ChosenBy.Files | ChosenBy.Labels | ChosenBy.AllNamespaces) { TypeMeansAll = true };
    private readonly Option<bool?> _showEvents =
        new("--show-events") { Description = "display events related to the object (default: if there is only one object)" };

    public static Command Build(TimeProvider time)
    {
        var describe = new DescribeCommand(time);
        var command = new Command("describe", "Show details of a specific resource or group of resources") { describe._showEvents };
        return new Connection().Verb(describe._choice.AddTo(command), describe.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var query = _choice.Query(arguments) with { OverridesNamespace = true };
        if (query is { Words.Count: 0, Files.Count: 0 })
            throw new CommandLineException(
                "error: You must specify the type of resource to describe. Use \"mk api-resources\" for a complete list of supported resources.");
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        var found = await objects.ReadAsync(ObjectReading.Live, cancellationToken).ToListAsync(cancellationToken);
        var withEvents = arguments.GetValue(_showEvents) ?? (found.Count == 1 && objects.Failures.Count == 0);
        Task<string> TextAsync(ChosenObject chosen) =>
            Descriptions.OfAsync(session, chosen.Item, chosen.Address.Type, withEvents, time.GetUtcNow(), cancellationToken);

        if (objects.Failures is { Count: 1, AreAllNotFound: true }
            && await AlikeAsync(session, objects, query, cancellationToken) is [_, ..] alike)
        {
            foreach (var chosen in alike) await Console.Out.WriteLineAsync(await TextAsync(chosen), CancellationToken.None);
            return 0;
        }

        var shown = 0;
        foreach (var chosen in found)
            await objects.Failures.TryAsync(async () =>
                await Console.Out.WriteAsync((shown++ > 0 ? "\n\n" : "") + await TextAsync(chosen), CancellationToken.None));
        if (found.Count == 0 && objects.Failures.Count == 0)
            await Console.Error.WriteLineAsync(
                query.AllNamespaces ? "No resources found" : $"No resources found in {session.Namespace} namespace.",
                CancellationToken.None);
        return await objects.Failures.ReportAsync();
    }

    /// <summary>The objects whose names begin with the one name that was not found. Unlike in kubectl, also for <c>TYPE/NAME</c>.</summary>
    private static async Task<List<ChosenObject>> AlikeAsync(ApiSession session, ChosenObjects objects, ObjectQuery query,
        CancellationToken cancellationToken)
    {
        if (query.Files.Count > 0 || objects.Targets().ToList() is not [{ Name: { } prefix }]) return [];
        var all = new ChosenObjects(session, objects.Catalog,
            new ObjectQuery { Words = [query.Words[0].Split('/')[0]], TypeMeansAll = true });
        return await all.ReadAsync(ObjectReading.Live, cancellationToken)
            .Where(chosen => chosen.Address.Name.StartsWith(prefix, StringComparison.Ordinal)).ToListAsync(cancellationToken);
    }
}
