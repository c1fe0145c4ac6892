using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.History;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk get</c>. The server creates the tables; all other formats are created here, from the objects.</summary>
public sealed class GetCommand(TimeProvider time)
{
    private const string TableAccept = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

    private readonly Argument<string[]> _words = new("RESOURCE")
    {
        Description = "TYPE [NAME...], TYPE/NAME... or TYPE,TYPE",
        Arity = ArgumentArity.ZeroOrMore,
    };
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly Option<bool> _watch = new("--watch", "-w") { Description = "after listing the objects, watch for changes" };
    private readonly Option<bool> _watchOnly = new("--watch-only") { Description = "watch for changes, without listing the objects first" };
    private readonly Option<bool> _watchEvents =
        new("--output-watch-events") { Description = "output watch event objects when --watch or --watch-only is used" };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A")
    {
        Description = "list the requested objects across all namespaces",
    };
    private readonly Option<string?> _labels = new("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
    private readonly Option<string?> _fields =
        new("--field-selector") { Description = "field selector to filter on, such as status.phase=Running" };
    private readonly Option<string?> _sortBy =
        new("--sort-by") { Description = "sort the list by this JSONPath expression, such as .metadata.name", HelpName = "PATH" };
    private readonly Option<string[]> _labelColumns = new("--label-columns", "-L")
    {
        Description = "labels to show as columns",
        HelpName = "LABELS",
    };
    private readonly Option<bool> _showLabels = new("--show-labels") { Description = "show all labels as the last column" };
    private readonly Option<bool> _showKind = new("--show-kind") { Description = "list the resource type for the requested objects" };
    private readonly Option<bool> _showManagedFields =
        new("--show-managed-fields") { Description = "keep the managedFields when printing objects in JSON or YAML" };
    private readonly Option<bool> _noHeaders = new("--no-headers") { Description = "do not print headers" };
    private readonly Option<bool> _ignoreNotFound =
        new("--ignore-not-found") { Description = "treat \"resource not found\" as a successful result" };
    private readonly Option<string?> _subresource =
        new("--subresource") { Description = "operate on this subresource of the object: status or scale" };
    private readonly Option<string?> _raw = new("--raw") { Description = "raw URI to request from the server", HelpName = "PATH" };
    private readonly Option<string?> _at = new("--at") { Description = $"show an earlier state: {Moment.Help}", HelpName = "WHEN" };
    private readonly ManifestOptions _manifests = new();
    private Moment? _moment;
    private bool _readsStream;

    public static Command Build(TimeProvider time)
    {
        var get = new GetCommand(time);
        var command = new Command("get", "Display one or many resources")
        {
            get._words, get._output, get._watch, get._watchOnly, get._watchEvents, get._everywhere, get._labels, get._fields, get._sortBy,
            get._labelColumns, get._showLabels,
            get._showKind, get._showManagedFields, get._noHeaders, get._ignoreNotFound, get._subresource, get._raw, get._at,
        };
        get._manifests.AddFilesTo(command);
        return new Connection().Verb(command, get.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_at) is { } when) await GoBackAsync(session, when, arguments, cancellationToken);
        if (arguments.GetValue(_raw) is { } path) return await RawAsync(session, path, cancellationToken);
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken, _moment is null ? null : Moment.DeletedTypeHint);
        var unreadable = new Failures();
        var targets = Targets(session, catalog, arguments, unreadable)
            .Where(t => t.Type.Verbs.Contains("get") || t.Type.Verbs.Contains("list"))
            .ToList();
        var format = arguments.GetValue(_output);
        OutputOption.RequireKnown(format);
        var exitCode = await unreadable.ReportAsync();
        if (targets.Count == 0 && exitCode == 0)
            await Console.Error.WriteLineAsync($"No resources found in {session.Namespace} namespace.");
        if (targets.Count == 0) return exitCode;
        if (arguments.GetValue(_watch) || arguments.GetValue(_watchOnly))
            return await WatchAsync(session, targets, catalog, arguments, cancellationToken);
        return Math.Max(exitCode, OutputOption.IsTable(format)
            ? await TablesAsync(session, targets, arguments, cancellationToken)
            : await ObjectsAsync(session, targets, catalog, format!, arguments, cancellationToken));
    }

    private async Task GoBackAsync(ApiSession session, string when, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (Array.Find<Option>([_watch, _watchOnly, _subresource, _raw], o => arguments.GetResult(o) is { Implicit: false }) is { } other)
            throw new CommandException($"--at cannot be used with {other.Name}");
        _moment = await Moment.FindAsync(session, when, time, cancellationToken);
        await Console.Error.WriteLineAsync($"As of {_moment}:");
    }

    private IReadOnlyList<ResourceTarget> Targets(ApiSession session, ResourceCatalog catalog, ParseResult arguments, Failures failures)
    {
        if (!_manifests.Given(arguments)) return ResourceArguments.Parse(arguments.GetValue(_words)!, catalog);
        var objects = _manifests.Addresses(arguments, arguments.GetValue(_words), session, catalog, arguments.GetValue(_labels), failures);
        _readsStream = objects.Any(o => o.File == Manifests.StandardInput);
        return [.. objects.Select(o => new ResourceTarget(o.Address.Type, o.Address.Name) { Namespace = o.Address.Namespace })];
    }

    private static async Task<int> RawAsync(ApiSession session, string path, CancellationToken cancellationToken)
    {
        if (!path.StartsWith('/')) throw new CommandException("--raw must be a path from the server's root, such as /version");
        using var stream = await session.StreamAsync(path, "application/json, */*", cancellationToken);
        await StandardOutput.CopyAsync(stream.Body, cancellationToken);
        return 0;
    }

    private async Task<int> TablesAsync(ApiSession session, IReadOnlyList<ResourceTarget> targets, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        var groups = targets.GroupBy(t => t.Type).ToList();
        var (shown, failures) = (0, 0);
        foreach (var group in groups)
        {
            var options = Options(arguments, group.Key, prefixed: groups.Count > 1 || arguments.GetValue(_showKind));
            List<(JsonNode Object, IReadOnlyList<string> Cells)> rows = [];
            IReadOnlyList<string> header = [];
            foreach (var target in group)
            {
                if (await TryGetAsync(session, target, arguments, cancellationToken) is not { } answer)
                {
                    failures++;
                    continue;
                }

                var table = new ServerTable(ServerTable.OrDefault(answer, time.GetUtcNow()));
                header = table.Header(options);
                rows.AddRange(table.Objects.Zip(table.Body(options), (o, cells) => ((JsonNode)o, cells)));
            }

            if (rows.Count == 0) continue;
            if (arguments.GetValue(_sortBy) is { } order) rows = [.. ObjectOrder.By(order).Sort(rows, r => r.Object)];
            if (shown++ > 0) await Console.Out.WriteLineAsync();
            await Console.Out.WriteAsync(TextTable.Format(header, rows.Select(r => r.Cells), withHeader: !arguments.GetValue(_noHeaders)));
        }

        if (failures > 0) return arguments.GetValue(_ignoreNotFound) ? 0 : 1;
        if (shown == 0 && !arguments.GetValue(_ignoreNotFound))
            await Console.Error.WriteLineAsync(NothingFound(session, groups[0].Key, arguments));
        return 0;
    }

    private async Task<int> ObjectsAsync(ApiSession session, IReadOnlyList<ResourceTarget> targets, ResourceCatalog catalog, string format,
        ParseResult arguments, CancellationToken cancellationToken)
    {
        List<(JsonObject Answer, ResourceType Type)> answers = [];
        var failures = 0;
        foreach (var target in targets)
        {
            try
            {
                answers.Add((await FetchAsync(session, target, arguments, "application/json", cancellationToken), target.Type));
            }
            catch (StatusException e) when (e.IsNotFound && (targets.Count > 1 || arguments.GetValue(_ignoreNotFound)))
            {
                if (arguments.GetValue(_ignoreNotFound)) continue;
                failures++;
                await Console.Error.WriteLineAsync(ErrorText.Of(e));
            }
        }

        if (answers.Count > 0)
            await Console.Out.WriteAsync(
                OutputOption.Format(format, Shown(Document(answers, targets, arguments), arguments),
                    o => catalog.ForKind((string)o["apiVersion"]!, (string)o["kind"]!)));
        return failures == 0 ? 0 : 1;
    }

    private JsonObject Document(List<(JsonObject Answer, ResourceType Type)> answers, IReadOnlyList<ResourceTarget> targets,
        ParseResult arguments)
    {
        if (answers is [var single] && targets is [{ Name: not null }] && !_readsStream) return single.Answer;
        var items = answers.SelectMany(a => ObjectsOf(a.Answer, a.Type));
        if (arguments.GetValue(_sortBy) is { } order) items = ObjectOrder.By(order).Sort(items.ToList(), i => i);
        return new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "List",
            ["metadata"] = new JsonObject { ["resourceVersion"] = "" },
            ["items"] = new JsonArray([.. items]),
        };
    }

    private JsonObject Shown(JsonObject document, ParseResult arguments)
    {
        if (arguments.GetValue(_showManagedFields) || arguments.GetValue(_output) is not ("json" or "yaml")) return document;
        foreach (var item in OutputOption.Items(document)) (item["metadata"] as JsonObject)?.Remove("managedFields");
        return document;
    }

    private async Task<int> WatchAsync(ApiSession session, IReadOnlyList<ResourceTarget> targets, ResourceCatalog catalog,
        ParseResult arguments, CancellationToken cancellationToken)
    {
        if (targets is not [var target]) throw new CommandException("you may only specify a single resource type");
        var options = Options(arguments, target.Type, prefixed: arguments.GetValue(_showKind));
        var format = arguments.GetValue(_output);
        var printer = new WatchPrinter(format, options, catalog, arguments.GetValue(_noHeaders), arguments.GetValue(_watchEvents), time)
        {
            Shown = o => Shown(o, arguments),
        };
        var accept = OutputOption.IsTable(format) ? TableAccept : "application/json";
        // An object that does not exist is an error; a watch would wait for it.
        if (target.Name is not null) await session.GetAsync(Path(session, target, arguments), cancellationToken);
        var collection = Path(session, target with { Name = null }, arguments, target.Name is { } name ? $"metadata.name={name}" : null);
        var list = await session.GetAsync(collection, cancellationToken, accept);
        if (!arguments.GetValue(_watchOnly)) await printer.ListAsync(list);
        var query = $"{collection}{(collection.Contains('?', StringComparison.Ordinal) ? '&' : '?')}watch=true&resourceVersion={(string?)list["metadata"]?["resourceVersion"]}";
        using var stream = await session.StreamAsync(query, accept, cancellationToken);
        using var reader = new StreamReader(stream.Body);
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
            await printer.EventAsync(JsonNode.Parse(line, documentOptions: ApiJson.ReadingDocuments)!.AsObject());
        return 0;
    }

    private async Task<JsonObject?> TryGetAsync(ApiSession session, ResourceTarget target, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        try
        {
            return await FetchAsync(session, target, arguments, TableAccept, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            if (!arguments.GetValue(_ignoreNotFound)) await Console.Error.WriteLineAsync(ErrorText.Of(e));
            return null;
        }
    }

    private async Task<JsonObject> FetchAsync(ApiSession session, ResourceTarget target, ParseResult arguments, string accept,
        CancellationToken cancellationToken)
    {
        var path = Path(session, target, arguments);
        if (arguments.GetValue(_sortBy) is not null && accept == TableAccept)
            path += (path.Contains('?', StringComparison.Ordinal) ? '&' : '?') + "includeObject=Object";
        try
        {
            return await (_moment is null ? session.GetAsync(path, cancellationToken, accept)
                : target.Name is null ? _moment.ListAsync(session, path, cancellationToken, accept)
                : _moment.GetAsync(session, target, path, accept, cancellationToken));
        }
        catch (StatusException e)
            when (e.Status.Reason == "BadRequest" && target.Name is null
                && (arguments.GetValue(_labels) ?? arguments.GetValue(_fields)) is not null)
        {
            var type = $"{(target.Type.Group.Length == 0 ? "" : target.Type.Group)}/{target.Type.Version}, Resource={target.Type.Plural}";
            throw new StatusException(
                e.Status with
                {
                    Message =
                    $"Unable to find \"{type}\" that match label selector \"{arguments.GetValue(_labels)}\", field selector \"{arguments.GetValue(_fields)}\": {e.Status.Message}"
                });
        }
    }

    private string Path(ApiSession session, ResourceTarget target, ParseResult arguments, string? fieldSelector = null)
    {
        var ns = arguments.GetValue(_everywhere) && target.Name is null ? null : target.Namespace ?? session.Namespace;
        var path = _moment is not null ? Moment.PathOf(target, ns)
            : target.Type.Path(ns, target.Name, target.Name is null ? null : arguments.GetValue(_subresource));
        if (target.Name is not null) return path;
        var query = new[]
        {
            ("labelSelector", arguments.GetValue(_labels)), ("fieldSelector", fieldSelector ?? arguments.GetValue(_fields)),
        }
            .Where(q => !string.IsNullOrEmpty(q.Item2)).Select(q => $"{q.Item1}={Uri.EscapeDataString(q.Item2!)}").ToList();
        return query.Count == 0 ? path : $"{path}?{string.Join('&', query)}";
    }

    private TableOptions Options(ParseResult arguments, ResourceType type, bool prefixed) => new(
        arguments.GetValue(_output) == "wide",
        arguments.GetValue(_everywhere) && type.Namespaced, arguments.GetValue(_showLabels), prefixed ? type.Named("") : "")
    {
        LabelColumns = [.. (arguments.GetValue(_labelColumns) ?? []).SelectMany(l => l.Split(',', StringSplitOptions.RemoveEmptyEntries))],
    };

    private string NothingFound(ApiSession session, ResourceType type, ParseResult arguments) =>
        type.Namespaced && !arguments.GetValue(_everywhere)
            ? $"No resources found in {session.Namespace} namespace."
            : "No resources found";

    private static IEnumerable<JsonObject> ObjectsOf(JsonObject answer, ResourceType type)
    {
        foreach (var item in OutputOption.Items(answer))
        {
            var copy = item.DeepClone().AsObject();
            copy["apiVersion"] ??= type.ApiVersion;
            copy["kind"] ??= type.Kind;
            yield return copy;
        }
    }
}
