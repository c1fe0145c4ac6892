using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;

namespace MiniKube.Cli.Mk.Commands.Verbs.Getting;

/// <summary>Prints a list and then its changes, in columns as wide as the first rows needed.</summary>
/// <param name="withEvents">Each change begins with its kind: a first column of a table, a wrapping object otherwise.</param>
public sealed class WatchPrinter(string? format, TableOptions options, ResourceCatalog catalog, bool noHeaders, bool withEvents,
    TimeProvider time)
{
    private IReadOnlyList<int> _widths = [];
    private JsonArray? _columns;

    /// <summary>What is shown of an object.</summary>
    public Func<JsonObject, JsonObject> Shown { get; init; } = o => o;

    public async Task ListAsync(JsonObject list)
    {
        if (!OutputOption.IsTable(format))
        {
            foreach (var item in OutputOption.Items(list)) await ObjectAsync("ADDED", Typed(item, list));
            return;
        }

        var table = Table(list);
        if (table.Rows.Count > 0) await RowsAsync("ADDED", table);
    }

    public async Task EventAsync(JsonObject change)
    {
        var item = change["object"]!.AsObject();
        var kind = (string?)change["type"] ?? "";
        switch (kind)
        {
            case "ERROR":
                throw new CommandException((string?)item["message"] ?? "the watch ended with an error");
            case "BOOKMARK":
                return;
        }

        if (OutputOption.IsTable(format)) await RowsAsync(kind, Table(item));
        else await ObjectAsync(kind, item);
    }

    /// <summary>A server names the columns in its first answer only.</summary>
    private ServerTable Table(JsonObject answer)
    {
        var table = ServerTable.OrDefault(answer, time.GetUtcNow());
        if (table["columnDefinitions"] is JsonArray { Count: > 0 } named) _columns = named;
        else table["columnDefinitions"] = _columns?.DeepClone() ?? new JsonArray();
        return new ServerTable(table);
    }

    /// <summary>Items of a list name neither kind nor version: the list does.</summary>
    private static JsonObject Typed(JsonObject item, JsonObject list)
    {
        var copy = item.DeepClone().AsObject();
        copy["apiVersion"] ??= (string?)list["apiVersion"];
        copy["kind"] ??= ((string?)list["kind"])?.Replace("List", "", StringComparison.Ordinal);
        return copy;
    }

    private async Task ObjectAsync(string kind, JsonObject item)
    {
        var shown = Shown(item);
        if (withEvents && format is "json" or "yaml") shown = new JsonObject { ["type"] = kind, ["object"] = shown.DeepClone() };
        var text = OutputOption.Format(format!, shown, o => catalog.ForKind((string)o["apiVersion"]!, (string)o["kind"]!));
        await Console.Out.WriteAsync(format == "yaml" ? "---\n" + text : text);
    }

    private async Task RowsAsync(string kind, ServerTable table)
    {
        var body = table.Body(options).Select(r => With(kind, r)).ToList();
        if (_widths.Count == 0)
        {
            var header = With("EVENT", table.Header(options));
            _widths = [.. header.Select((h, i) => Math.Min(Math.Max(h.Length, body.Max(r => r[i].Length)), TextTable.MaxWidth) + 3)];
            if (withEvents) _widths = [Math.Max(_widths[0], "MODIFIED".Length + 3), .. _widths.Skip(1)];
            if (!noHeaders) await LineAsync(header);
        }

        foreach (var row in body) await LineAsync(row);
    }

    private IReadOnlyList<string> With(string first, IReadOnlyList<string> cells) => withEvents ? [first, .. cells] : cells;

    private Task LineAsync(IReadOnlyList<string> cells) =>
        Console.Out.WriteLineAsync(TerminalText.Line(
            string.Concat(cells.Select((c, i) => i == cells.Count - 1 ? c : $"{c}   ".PadRight(_widths.ElementAtOrDefault(i))))));
}
