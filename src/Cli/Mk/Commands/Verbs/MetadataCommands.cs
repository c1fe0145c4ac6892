using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk label</c> and <c>mk annotate</c>: <c>KEY=VALUE</c> sets, <c>KEY-</c> removes.</summary>
public sealed class MetadataCommands
{
    private readonly ObjectChoice _choice = new("TYPE NAME... or TYPE/NAME..., then KEY=VALUE or KEY-", ChosenBy.Anything);
    private readonly Option<bool> _overwrite = new("--overwrite") { Description = "allow existing values to be overwritten" };
    private readonly Option<bool> _list = new("--list") { Description = "display the labels or annotations, and change nothing" };
    private readonly WriteFlags _write;
    private readonly string _noun;

    private MetadataCommands(string verb, string noun) => (_write, _noun) = (new WriteFlags("kubectl-" + verb), noun);

    private bool IsLabel => _noun == "label";

    public static Command Label() => Build("label", "label", "Update the labels on a resource");

    public static Command Annotate() => Build("annotate", "annotation", "Update the annotations on a resource");

    private static Command Build(string verb, string noun, string description)
    {
        var metadata = new MetadataCommands(verb, noun);
        var command = new Command(verb, description) { metadata._overwrite, metadata._list };
        return metadata._write.Verb(metadata._choice.AddTo(command), metadata.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (query, words) = ObjectChoice.SplitChanges(_choice.Query(arguments), _noun, ObjectChoice.IsPair);
        var changes = Parse(words);
        var lists = arguments.GetValue(_list);
        if (lists && IsLabel && _write.HasFormat(arguments))
            throw new CommandException("--list and --output may not be specified together");
        if (changes.Count == 0 && !lists) throw new CommandException($"at least one {_noun} update is required");
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        return await objects.ForEachAsync(ObjectReading.Live, chosen => lists
            ? ListAsync(chosen.Address, Apply(chosen.Item, changes, arguments.GetValue(_overwrite)), objects.IsSingle)
            : ChangeAsync(session, arguments, chosen, changes, cancellationToken), ifNone: null, cancellationToken);
    }

    /// <returns>The value of each key, or null to remove it.</returns>
    private OrderedDictionary<string, string?> Parse(List<string> words)
    {
        OrderedDictionary<string, string?> changes = [];
        foreach (var word in words)
        {
            var (key, value) = word.Split('=', 2) is [[_, ..] name, var text] ? (name, text) : (word[..^1], null);
            if (IsLabel && value is not null)
            {
                if (value.Contains('=', StringComparison.Ordinal)) throw new CommandException($"invalid label spec: {word}");
                if (NameRules.LabelValue(value) is { } problem)
                    throw new CommandException($"invalid label value: {GoText.Quote(word)}: {problem}");
            }

            if (changes.TryGetValue(key, out var earlier) && (earlier is null) != (value is null))
            {
                throw new CommandException(IsLabel
                    ? "can not both modify and remove a label in the same command"
                    : $"can not both modify and remove the following annotation(s) in the same command: {key}");
            }

            changes[key] = value;
        }

        return changes;
    }

    private async Task ChangeAsync(ApiSession session, ParseResult arguments, ChosenObject chosen,
        OrderedDictionary<string, string?> changes, CancellationToken cancellationToken)
    {
        var (before, sends) = (Members(chosen.Item), !_write.DryRun.IsClient(arguments));
        foreach (var (key, _) in changes.Where(c => IsLabel && sends && c.Value is null && !before.ContainsKey(c.Key)))
            await Console.Out.WriteLineAsync($"label {GoText.Quote(key)} not found.", CancellationToken.None);
        var item = Apply(chosen.Item, changes, arguments.GetValue(_overwrite));
        var differing = changes.Where(c => (string?)before[c.Key] != c.Value).ToList();
        if (sends && (differing.Count > 0 || !IsLabel))
        {
            item = await session.SendAsync(HttpMethod.Patch, $"{chosen.Address.Path}?{_write.Query(arguments)}",
                ThreeWayPatch.Between(chosen.Item, item, chosen.Item, schema: null), PatchMediaTypes.Merge, cancellationToken);
        }

        var outcome = (differing.Exists(c => c.Value is not null), differing.Exists(c => c.Value is null)) switch
        {
            _ when !IsLabel => "annotated",
            (true, true) => "modified",
            (true, false) => "labeled",
            (false, true) => "unlabeled",
            _ => "not labeled",
        };
        await _write.PrintAsync(arguments, chosen.Address.Type, item, outcome + _write.DryRun.Suffix(arguments));
    }

    private async Task ListAsync(ObjectAddress address, JsonObject item, bool isSingle)
    {
        if (!isSingle) await Console.Out.WriteLineAsync($"Listing {_noun}s for {address.Type.Kind}.{address.Type.Group}/{address.Name}:");
        foreach (var (key, value) in Members(item).OrderBy(p => p.Key, StringComparer.Ordinal))
            await Console.Out.WriteLineAsync($"{(isSingle ? "" : " ")}{key}={(string?)value}");
    }

    private JsonObject Members(JsonObject item) => item["metadata"]?[_noun + "s"] as JsonObject ?? [];

    /// <returns>A changed copy.</returns>
    private JsonObject Apply(JsonObject item, OrderedDictionary<string, string?> changes, bool overwrite)
    {
        var members = Members(item).DeepClone().AsObject();
        List<string> clashes = [];
        foreach (var (key, value) in changes)
        {
            var mayChange = overwrite || value is null || (!IsLabel && key == Workload.ChangeCause);
            if (!mayChange && (string?)members[key] is { } old && old != value) clashes.Add($"'{key}' already has a value ({old})");
            if (value is null) members.Remove(key);
            else members[key] = value;
        }

        if (clashes.Count > 0)
        {
            throw new CommandException(IsLabel
                ? Failures.Join(clashes.Select(clash => clash + ", and --overwrite is false"))
                : $"--overwrite is false but found the following declared annotation(s): {string.Join("; ", clashes)}");
        }

        var changed = item.DeepClone().AsObject();
        (changed["metadata"] ??= new JsonObject())[_noun + "s"] = members;
        return changed;
    }
}
