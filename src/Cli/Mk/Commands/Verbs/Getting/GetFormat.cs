using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Commands.Verbs.Getting;

/// <summary>The flags that say how <c>mk get</c> prints, and the printing.</summary>
internal sealed class GetFormat(TimeProvider time)
{
    private const string TableAccept = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

    private readonly Option<string?> _output = OutputOption.Create();
    private readonly Option<string?> _sortBy =
        new("--sort-by") { Description = "sort the list by this JSONPath expression, such as .metadata.name", HelpName = "PATH" };
    private readonly Option<string[]> _labelColumns =
        new("--label-columns", "-L") { Description = "labels to show as columns", HelpName = "LABELS" };
    private readonly Option<bool> _showLabels = new("--show-labels") { Description = "show all labels as the last column" };
    private readonly Option<bool> _showKind = new("--show-kind") { Description = "list the resource type for the requested objects" };
    private readonly Option<bool> _showManagedFields =
        new("--show-managed-fields") { Description = "keep the managedFields when printing objects in JSON or YAML" };
    private readonly Option<bool> _noHeaders = new("--no-headers") { Description = "do not print headers" };

    public Command AddTo(Command command)
    {
        Option[] options = [_output, _sortBy, _labelColumns, _showLabels, _showKind, _showManagedFields, _noHeaders];
        foreach (var option in options) command.Options.Add(option);
        return command;
    }

    public bool IsGiven(ParseResult arguments) => arguments.GetValue(_output) is { Length: > 0 };

    public bool IsTable(ParseResult arguments) => OutputOption.IsTable(arguments.GetValue(_output));

    public string Accept(ParseResult arguments) => IsTable(arguments) ? TableAccept : "application/json";

    /// <exception cref="CommandException">The format is unknown, or does not fit another flag.</exception>
    public void Check(ParseResult arguments)
    {
        if (arguments.GetValue(_showLabels) && !IsTable(arguments))
            throw new CommandException($"--show-labels option cannot be used with {arguments.GetValue(_output)} printer");
        var hasLabelColumns = CommaLists.Split(arguments.GetValue(_labelColumns)).Any();
        if (hasLabelColumns && arguments.GetValue(_output)?.StartsWith("custom-columns", StringComparison.Ordinal) == true)
            throw new CommandException($"--label-columns option cannot be used with {arguments.GetValue(_output)} printer");
        OutputOption.RequireKnown(arguments.GetValue(_output), hasTables: true);
    }

    public WatchPrinter ForWatch(ParseResult arguments, ResourceCatalog catalog, ResourceType type, ObjectQuery query, bool withEvents) =>
        new(arguments.GetValue(_output), Options(arguments, type, query, prefixed: false), catalog, arguments.GetValue(_noHeaders),
            withEvents, time)
        { Shown = item => Shown(item, arguments) };

    /// <summary>Objects of one type that follow each other share a table.</summary>
    public async Task PrintTablesAsync(ApiSession session, ParseResult arguments, ChosenObjects objects, ObjectQuery query,
        CancellationToken cancellationToken)
    {
        var order = Order(arguments);
        List<(ResourceType Type, List<ServerTable> Tables)> runs = [];
        await foreach (var (target, response) in
            objects.ResponsesAsync(TableAccept, order is null ? "" : "includeObject=Object", cancellationToken))
        {
            if (runs is not [.., var last] || last.Type != target.Type) runs.Add((target.Type, []));
            runs[^1].Tables.Add(new ServerTable(ServerTable.OrDefault(response, time.GetUtcNow())));
        }

        var (shown, hasHeaders) = (0, !arguments.GetValue(_noHeaders));
        foreach (var (type, tables) in runs)
        {
            var options = Options(arguments, type, query, prefixed: runs.Count > 1);
            var rows = tables.SelectMany(table => table.Objects.Zip(table.Body(options))).Where(row => objects.Matches(row.First)).ToList();
            if (rows.Count == 0) continue;
            if (order is not null) rows = [.. order.Sort(rows, row => row.First)];
            if (shown++ > 0 && hasHeaders) await Console.Out.WriteLineAsync(CancellationToken.None);
            await Console.Out.WriteAsync(TextTable.LikeKubectl(tables[0].Header(options), rows.Select(row => row.Second), hasHeaders),
                CancellationToken.None);
        }

        if (shown > 0 || objects.Failures.Count > 0 || objects.Failures.IgnoresNotFound) return;
        await Console.Error.WriteLineAsync(!query.AllNamespaces && runs.TrueForAll(run => run.Type.Namespaced)
            ? $"No resources found in {session.Namespace} namespace."
            : "No resources found", CancellationToken.None);
    }

    /// <summary>Prints the object if the command line implies one, and otherwise a List.</summary>
    public async Task PrintObjectsAsync(ParseResult arguments, ChosenObjects objects, CancellationToken cancellationToken)
    {
        var found = await objects.ReadAsync(ObjectReading.Live, cancellationToken).ToListAsync(cancellationToken);
        if (objects.IsSingle && objects.Failures.Count > 0) return;
        if (found.Count == 0 && objects.Failures.IgnoresNotFound) return;
        List<JsonObject> items = [.. found.Select(chosen => Shown(chosen.Item, arguments))];
        var document = objects.IsSingle && items is [var only]
            ? only
            : ObjectLists.Of(Order(arguments)?.Sort(items, item => item) ?? items, new JsonObject { ["resourceVersion"] = "" });
        await Console.Out.WriteAsync(
            OutputOption.Format(arguments.GetValue(_output)!, document, objects.Catalog.Of, !arguments.GetValue(_noHeaders)),
            CancellationToken.None);
    }

    private ObjectOrder? Order(ParseResult arguments) => arguments.GetValue(_sortBy) is { Length: > 0 } path ? ObjectOrder.By(path) : null;

    private JsonObject Shown(JsonObject item, ParseResult arguments) =>
        arguments.GetValue(_showManagedFields) ? item : OutputOption.WithoutManagedFields(arguments.GetValue(_output), item);

    private TableOptions Options(ParseResult arguments, ResourceType type, ObjectQuery query, bool prefixed) => new(
        arguments.GetValue(_output) == "wide", query.AllNamespaces && type.Namespaced, arguments.GetValue(_showLabels),
        prefixed || arguments.GetValue(_showKind) ? type.Named("") : "")
    {
        LabelColumns = [.. CommaLists.Split(arguments.GetValue(_labelColumns))],
    };
}
