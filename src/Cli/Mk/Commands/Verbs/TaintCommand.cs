using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk taint nodes NAME... TAINT...</c>.</summary>
internal sealed class TaintCommand
{
    private const int MaxConflicts = 5;

    private readonly ObjectChoice _choice = new("node NODE... KEY=VALUE:EFFECT... to add taints, KEY[:EFFECT]- to remove them",
        ChosenBy.Labels | ChosenBy.All, "ARGS");
    private readonly Option<bool> _overwrite = new("--overwrite") { Description = "allow taints to be overwritten" };
    private readonly WriteFlags _write = new("kubectl-taint");

    public static Command Build()
    {
        var taint = new TaintCommand();
        var command = new Command("taint", "Update the taints on one or more nodes") { taint._overwrite };
        return taint._write.Verb(taint._choice.AddTo(command), taint.RunAsync);
    }

    private static bool IsTaint(string word) => word.AsSpan().ContainsAny('=', ':') || word.EndsWith('-');

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var catalog = ResourceCatalog.BuiltIn();
        var query = _choice.QueryOfSelectorOrAll(arguments) with { ExcludesNames = _choice.HasAll(arguments) };
        if (query.ExcludesNames && _choice.HasLabels(arguments))
            throw new CommandException("setting 'all' parameter with a non empty selector is prohibited");

        // Unlike in kubectl, the type can be left out.
        var type = query.Words is [var first, ..] ? catalog.Find(first) : null;
        if (type is { Kind: not "Node" })
            throw new CommandException($"invalid resource type {query.Words[0].ToLowerInvariant()}, only node types are supported");
        (query, var words) = ObjectChoice.SplitChanges(type is null ? query with { Words = ["nodes", .. query.Words] } : query, "taint",
            IsTaint);
        var changes = TaintChange.ParseAll(words);
        if (query is { Words.Count: 1, HasSelector: false, ExcludesNames: false })
            throw new CommandException("at least one resource name must be specified since 'all' parameter is not set");

        // Unlike kubectl, which ignores them, this refuses names beside a selector.
        if (query is { Words.Count: > 1, HasSelector: false, ExcludesNames: false })
            query = (query with { Words = [.. query.Words.Skip(1)] }).OfType("nodes");
        return await new ChosenObjects(session, catalog, query).ForEachAsync(ObjectReading.Live,
            chosen => TaintAsync(session, arguments, chosen, changes, cancellationToken), ifNone: null, cancellationToken);
    }

    /// <summary>The patch replaces the whole list. Unlike kubectl's, it names the node's version, so that it cannot drop a taint that
    /// somebody else has just added.</summary>
    private async Task TaintAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, List<TaintChange> changes,
        CancellationToken cancellationToken)
    {
        var (address, item, _) = chosen;
        if (address.Type.Kind != "Node") throw new CommandException($"unexpected type {address.Type.Kind}, expected Node");
        for (var conflicts = 0; ; conflicts++)
        {
            var node = ApiJson.FromDocument<Node>(item);
            var (taints, outcome) = TaintChange.Apply(changes, node, arguments.GetValue(_overwrite));
            var list = taints.Count == 0 ? null : new JsonArray([.. taints.Select(t => ApiJson.ToDocument(t))]);
            var patch = new JsonObject
            {
                ["metadata"] = new JsonObject { ["resourceVersion"] = node.ResourceVersion },
                ["spec"] = new JsonObject { ["taints"] = list },
            };
            try
            {
                item = _write.DryRun.IsClient(arguments) ? MergePatch.Apply(item, patch) : await session.SendAsync(HttpMethod.Patch,
                    $"{address.Path}?{_write.Query(arguments)}&fieldValidation=Strict", patch, PatchMediaTypes.StrategicMerge,
                    cancellationToken);
                await _write.PrintAsync(arguments, address.Type, item, outcome);
                return;
            }
            catch (StatusException e) when (e.IsConflict && conflicts < MaxConflicts)
            {
                item = await session.GetAsync(address.Path, cancellationToken);
            }
        }
    }
}
