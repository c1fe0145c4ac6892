using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk events</c>: lists events, the latest last, or watches them.</summary>
internal sealed class EventsCommand(TimeProvider time)
{
    private static readonly string[] Types = ["Normal", "Warning"];

    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A") { Description = "list the events of all namespaces" };
    private readonly Option<string?> _for = new("--for") { Description = "list only the events of this object", HelpName = "TYPE/NAME" };
    private readonly Option<string[]> _types =
        new("--types") { Description = "list only events of these types", CompletionSources = { Types } };
    private readonly Option<bool> _watch = new("--watch", "-w") { Description = "after listing the events, watch for more" };
    private readonly Option<bool> _noHeaders = new("--no-headers") { Description = "do not print headers" };
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly GrowingTable _table = new();
    private bool _hasPrinted;

    public static Command Build(TimeProvider time)
    {
        var events = new EventsCommand(time);
        var command = new Command("events", "List events")
        {
            events._everywhere, events._for, events._types, events._watch, events._noHeaders, events._output,
        };
        return new Connection().Verb(command, events.RunAsync);
    }

    /// <summary>For example <c>5s (x3 over 2m)</c>.</summary>
    internal static string LastSeen(Event item, DateTimeOffset now)
    {
        string Since(DateTimeOffset? moment) => moment is null ? "<unknown>" : Age.Short(now - moment);
        var first = Since(item.EventTime?.Value ?? item.FirstTimestamp?.Value);
        return item.Series is not null || item.Count > 1
            ? $"{Since(Latest(item))} (x{item.Series?.Count ?? item.Count} over {first})"
            : first;
    }

    private static DateTimeOffset? Latest(Event item) =>
        item.Series?.LastObservedTime?.Value ?? item.LastTimestamp?.Value ?? item.EventTime?.Value;

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        OutputOption.RequireKnown(arguments.GetValue(_output));
        var types = CommaLists.Split(arguments.GetValue(_types)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (!types.IsSubsetOf(Types)) throw new CommandException("valid --types are Normal or Warning");
        bool IsWanted(Event item) => types.Count == 0 || types.Contains(item.Type ?? "");
        var ns = arguments.GetValue(_everywhere) ? null : session.Namespace;
        var options = new ListOptions { FieldSelector = await SelectorAsync(session, arguments.GetValue(_for), cancellationToken) };
        var events = session.Client.Resource<Event>();
        if (arguments.GetValue(_watch))
        {
            await session.FollowAsync(async limit =>
            {
                await foreach (var change in events.WatchAsync(ns, options, limit))
                {
                    if (change.Type is WatchEventType.Added or WatchEventType.Modified && IsWanted(change.Object))
                        await PrintAsync(arguments, [change.Object]);
                }
            }, cancellationToken);
        }
        else if ((await events.ListAsync(ns, options, cancellationToken)).Items.Where(IsWanted).OrderBy(Latest).ToList() is [_, ..] found)
        {
            await PrintAsync(arguments, found);
        }
        else
        {
            await Console.Error.WriteLineAsync(ns is null ? "No events found." : $"No events found in {ns} namespace.",
                CancellationToken.None);
        }

        return 0;
    }

    private static async Task<string?> SelectorAsync(ApiSession session, string? subject, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(subject)) return null;
        if (subject.Split('/') is not [var word, var name]) throw new CommandException("--for must be in resource/name form");
        var type = (await ResourceCatalog.ReadAsync(session, cancellationToken)).Resolve(word);
        var escaped = string.Concat(name.Select(c => c is '\\' or ',' or '=' ? $"\\{c}" : $"{c}"));
        return $"involvedObject.kind={type.Kind},involvedObject.apiVersion={type.ApiVersion},involvedObject.name={escaped}";
    }

    private async Task PrintAsync(ParseResult arguments, List<Event> events)
    {
        var format = arguments.GetValue(_output);
        await Console.Out.WriteAsync(OutputOption.IsTable(format) ? Rows(arguments, events) : Document(arguments, format!, events));
        _hasPrinted = true;
    }

    private string Rows(ParseResult arguments, List<Event> events)
    {
        var now = time.GetUtcNow();
        var rows = events.Select(e => new[]
        {
            e.Namespace, LastSeen(e, now), e.Type ?? "", e.Reason ?? "", $"{e.InvolvedObject?.Kind}/{e.InvolvedObject?.Name}",
            e.Message?.Trim() ?? "",
        });
        if (!_hasPrinted && !arguments.GetValue(_noHeaders))
            rows = rows.Prepend(["NAMESPACE", "LAST SEEN", "TYPE", "REASON", "OBJECT", "MESSAGE"]);
        return _table.Format(arguments.GetValue(_everywhere) ? rows : rows.Select(row => row[1..]));
    }

    private string Document(ParseResult arguments, string format, List<Event> events)
    {
        var items = events.Select(e => e with { ApiVersion = "v1", Kind = "Event", Metadata = e.Metadata! with { ManagedFields = null } });
        var document = ApiJson.ToDocument(arguments.GetValue(_watch)
            ? items.Single()
            : new EventList { ApiVersion = "v1", Kind = "EventList", Metadata = new ListMeta(), Items = [.. items] });
        return (_hasPrinted && format == "yaml" ? "---\n" : "") + OutputOption.Format(format, document, _ => BuiltInResources.Of<Event>());
    }
}
