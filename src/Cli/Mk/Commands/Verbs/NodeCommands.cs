using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk cordon</c>, <c>mk uncordon</c> and <c>mk taint</c>.</summary>
public static class NodeCommands
{
    private const string MergePatch = "application/merge-patch+json";

    public static Command Cordon() => Mark("cordon", "Mark node as unschedulable", true, "cordoned");

    public static Command Uncordon() => Mark("uncordon", "Mark node as schedulable", false, "uncordoned");

    public static Command Taint()
    {
        var words = Words.Argument("ARGS", "node NODE... KEY=VALUE:EFFECT... to add taints, KEY[:EFFECT]- to remove them");
        var overwrite = new Option<bool>("--overwrite") { Description = "allow taints to be overwritten" };
        var all = new Option<bool>("--all") { Description = "select all nodes in the cluster" };
        var labels = new Option<string?>("--selector", "-l") { Description = "label selector to filter on, such as zone=a" };
        return new Connection().Verb(new Command("taint", "Update the taints on one or more nodes") { words, overwrite, all, labels },
            async (session, arguments, cancellation) =>
            {
                var given = arguments.GetValue(words)!.Where((w, i) => i > 0 || w is not ("node" or "nodes" or "no")).ToList();
                IReadOnlyList<string> nodes = [.. given.TakeWhile(
                    w => !w.Contains(':', StringComparison.Ordinal) && !w.EndsWith('-') && !w.Contains('=', StringComparison.Ordinal))];
                var changes = given.Skip(nodes.Count).Select(TaintChange.Parse).ToList();
                if (changes.Count == 0) throw new CommandException("at least one taint update is required");
                if (arguments.GetValue(all) || arguments.GetValue(labels) is not null)
                    nodes = await NamesAsync(session, arguments.GetValue(labels), cancellation);
                if (nodes.Count == 0) throw new CommandException("one or more resources must be specified as <resource> <name>");
                foreach (var name in nodes) await TaintAsync(session, name, changes, arguments.GetValue(overwrite), cancellation);
                return 0;
            });
    }

    private static async Task TaintAsync(ApiSession session, string name, List<TaintChange> changes, bool overwrite,
        CancellationToken cancellationToken)
    {
        var path = NodePath(name);
        var node = await session.GetAsync<Node>(path, cancellationToken);
        List<Taint> taints = [.. node.Spec?.Taints ?? []];
        foreach (var change in changes) change.Apply(taints, overwrite, name);
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = node.ResourceVersion },
            ["spec"] = new JsonObject { ["taints"] = new JsonArray([.. taints.Select(t => ApiJson.ToDocument(t))]) },
        };
        await session.SendAsync(HttpMethod.Patch, path + "?fieldManager=kubectl-taint", patch, MergePatch, cancellationToken);
        await Console.Out.WriteLineAsync(
            $"node/{name} {(changes.TrueForAll(c => c.Removes) ? "untainted" : changes.Exists(c => c.Removes) ? "modified" : "tainted")}");
    }

    /// <summary>The names of all nodes, or of those with the labels.</summary>
    internal static async Task<IReadOnlyList<string>> NamesAsync(ApiSession session, string? labels, CancellationToken cancellationToken)
    {
        var list = await session.GetAsync<NodeList>(ApiPath.Of<Node>()
            + (labels is null ? "" : "?labelSelector=" + Uri.EscapeDataString(labels)), cancellationToken);
        return [.. list.Items.Select(n => n.Name)];
    }

    /// <summary>Sets spec.unschedulable, and prints the outcome.</summary>
    /// <param name="query">Added to the request, such as <c>dryRun=All</c>; empty for nothing.</param>
    public static async Task MarkAsync(ApiSession session, string name, bool unschedulable, string done, string query,
        CancellationToken cancellationToken)
    {
        var node = await session.GetAsync<Node>(NodePath(name), cancellationToken);
        var already = (node.Spec?.Unschedulable ?? false) == unschedulable;
        if (!already)
        {
            var patch = new JsonObject { ["spec"] = new JsonObject { ["unschedulable"] = unschedulable ? true : null } };
            await session.SendAsync(HttpMethod.Patch, $"{NodePath(name)}?fieldManager=mk&{query}".TrimEnd('&'), patch, MergePatch,
                cancellationToken);
        }

        await Console.Out.WriteLineAsync($"node/{name} {(already ? "already " : "")}{done}");
    }

    private static string NodePath(string name) => ApiPath.Of<Node>(name: name);

    private static Command Mark(string verb, string description, bool unschedulable, string done)
    {
        var names = Words.Argument("NODE", "names of the nodes");
        var labels = new Option<string?>("--selector", "-l") { Description = "label selector to filter on, such as zone=a" };
        return new Connection().Verb(new Command(verb, description) { names, labels }, async (session, arguments, cancellation) =>
        {
            IReadOnlyList<string> nodes = arguments.GetValue(names) ?? [];
            if (nodes.Count == 0 && arguments.GetValue(labels) is null) throw Words.Mistake(arguments, $"USAGE: {verb} NODE [flags]");
            if (arguments.GetValue(labels) is { } selector) nodes = await NamesAsync(session, selector, cancellation);
            foreach (var name in nodes)
                await MarkAsync(session, name[(name.LastIndexOf('/') + 1)..], unschedulable, done, "", cancellation);
            return 0;
        });
    }
}
