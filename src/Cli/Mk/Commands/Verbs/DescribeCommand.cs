using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>
/// <c>mk describe</c>: an object as text, what belongs to it, and the events about it. Kinds without a form of their own are shown member
/// by member.
/// </summary>
public sealed class DescribeCommand(TimeProvider time)
{
    private readonly Argument<string[]> _words = Words.Argument("RESOURCE", "TYPE [NAME...] or TYPE/NAME");
    private readonly Option<string?> _labels = new("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A")
    {
        Description = "list the requested objects across all namespaces",
    };
    private readonly Option<bool> _showEvents = new("--show-events")
    {
        Description = "display events related to the object",
        DefaultValueFactory = _ => true,
    };

    public static Command Build(TimeProvider time)
    {
        var describe = new DescribeCommand(time);
        return new Connection().Verb(
            new Command("describe", "Show details of a specific resource or group of resources")
            {
                describe._words, describe._labels, describe._everywhere, describe._showEvents,
            }, describe.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_words) is not { Length: > 0 } given)
            throw new CommandLineException(
                "error: You must specify the type of resource to describe. Use \"mk api-resources\" for a complete list of supported resources.");
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        var (shown, failures) = (0, 0);
        foreach (var target in ResourceArguments.Parse(given, catalog))
        {
            try
            {
                foreach (var item in await ItemsAsync(session, target, arguments, cancellationToken))
                {
                    if (shown++ > 0) await Console.Out.WriteAsync("\n\n");
                    await Console.Out.WriteAsync(
                        await Descriptions.OfAsync(session, item, target.Type, arguments.GetValue(_showEvents), time.GetUtcNow(),
                            cancellationToken));
                }
            }
            catch (StatusException e) when (e.IsNotFound)
            {
                failures++;
                await Console.Error.WriteLineAsync(ErrorText.Of(e));
            }
        }

        if (shown == 0 && failures == 0)
            await Console.Error.WriteLineAsync(arguments.GetValue(_everywhere)
                ? "No resources found"
                : $"No resources found in {session.Namespace} namespace.");
        return failures == 0 ? 0 : 1;
    }

    /// <summary>The object of that name, or if there is none, all whose names begin with it.</summary>
    private async Task<IReadOnlyList<JsonObject>> ItemsAsync(ApiSession session, ResourceTarget target, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        var collection = target.Type.Path(arguments.GetValue(_everywhere) ? null : session.Namespace);
        try
        {
            var query = target.Name is null && arguments.GetValue(_labels) is { } selector
                ? "?labelSelector=" + Uri.EscapeDataString(selector)
                : "";
            var answer =
                await session.GetAsync((target.Name is null ? collection : target.Type.Path(session.Namespace, target.Name)) + query,
                    cancellationToken);
            return OutputOption.Items(answer);
        }
        catch (StatusException e) when (e.IsNotFound && target.Name is not null)
        {
            var all = OutputOption.Items(await session.GetAsync(collection, cancellationToken));
            List<JsonObject> alike = [.. all.Where(
                o => ((string?)o["metadata"]?["name"])?.StartsWith(target.Name, StringComparison.Ordinal) == true)];
            if (alike.Count == 0) throw;
            return alike;
        }
    }
}
