using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Metrics;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk top node|pod</c>: the use of CPU and memory, from the metrics API.</summary>
internal sealed class TopCommand
{
    private const string Metrics = "/apis/" + NodeMetrics.ApiVersion;
    private const string NotYet = "metrics not available yet";

    private readonly Argument<string?> _name = new("NAME") { Description = "show only this object", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<string?> _labels = new("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
    private readonly Option<string?> _sortBy = new("--sort-by") { Description = "sort by use", CompletionSources = { "cpu", "memory" } };
    private readonly Option<bool> _noHeaders = new("--no-headers") { Description = "do not print headers" };
    private readonly Option<bool> _capacity =
        new("--show-capacity") { Description = "compare with the capacity instead of the allocatable" };
    private readonly Option<string?> _fields = new("--field-selector") { Description = "field selector to filter on" };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A") { Description = "list the pods of all namespaces" };
    private readonly Option<bool> _containers = new("--containers") { Description = "print the use of each container" };
    private readonly Option<bool> _sum = new("--sum") { Description = "print the sum of the use" };

    public static Command Build()
    {
        var (ofNodes, ofPods) = (new TopCommand(), new TopCommand());
        var node = ofNodes.Subcommand("node", "no", ofNodes._capacity);
        var pod = ofPods.Subcommand("pod", "po", ofPods._fields, ofPods._everywhere, ofPods._containers, ofPods._sum);
        return new Command("top", "Display resource (CPU/memory) usage")
        {
            new Connection().Verb(node, ofNodes.NodesAsync), new Connection().Verb(pod, ofPods.PodsAsync),
        };
    }

    private Command Subcommand(string name, string shortName, params Option[] more)
    {
        var command = new Command(name, $"Display resource (CPU/memory) usage of {name}s") { _name, _labels, _sortBy, _noHeaders };
        foreach (var option in more) command.Add(option);
        command.Aliases.Add(name + "s");
        command.Aliases.Add(shortName);
        return command;
    }

    private async Task<int> NodesAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (name, query) = (arguments.GetValue(_name), Query(arguments.GetValue(_labels), null));
        if (name is not null && query.Length > 0) throw new CommandException("only one of NAME or --selector can be provided");
        var table = Table(arguments);
        await RequireMetricsAsync(session, cancellationToken);
        var metrics = await ReadAsync<NodeMetrics>(session, $"{Metrics}/nodes", name, query, cancellationToken);
        if (metrics.Count == 0) throw new CommandException(NotYet);
        var nodes = await ReadAsync<Node>(session, ApiPath.Of<Node>(), name, query, cancellationToken);
        await Console.Out.WriteAsync(table.Nodes(metrics, nodes, arguments.GetValue(_capacity)), CancellationToken.None);
        return 0;
    }

    private async Task<int> PodsAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (name, query) = (arguments.GetValue(_name), Query(arguments.GetValue(_labels), arguments.GetValue(_fields)));
        if (name is not null && query.Length > 0) throw new CommandException("only one of NAME or selector can be provided");
        var ns = arguments.GetValue(_everywhere) ? null : session.Namespace;
        if (name is not null && ns is null)
            throw new CommandException("an empty namespace may not be set when a resource name is provided");
        var table = Table(arguments);
        await RequireMetricsAsync(session, cancellationToken);
        var path = ns is null ? $"{Metrics}/pods" : $"{Metrics}/namespaces/{Uri.EscapeDataString(ns)}/pods";
        var metrics = await ReadAsync<PodMetrics>(session, path, name, query, cancellationToken);
        if (metrics.Count > 0)
            await Console.Out.WriteAsync(table.Pods(metrics, ns is null, arguments.GetValue(_containers), arguments.GetValue(_sum)),
                CancellationToken.None);
        else if ((await ReadAsync<Pod>(session, ApiPath.Of<Pod>(ns), null, query, cancellationToken)).Count > 0)
            throw new CommandException(NotYet);
        else await Console.Error.WriteLineAsync(ns is null ? "No resources found" : $"No resources found in {ns} namespace.",
            CancellationToken.None);
        return 0;
    }

    private UsageTable Table(ParseResult arguments) => arguments.GetValue(_sortBy) is null or "" or "cpu" or "memory"
        ? new UsageTable(arguments.GetValue(_sortBy), !arguments.GetValue(_noHeaders))
        : throw new CommandException("--sort-by accepts only cpu or memory");

    private static string Query(string? labels, string? fields) => string.Join('&',
        new[] { (Name: "labelSelector", Value: labels), (Name: "fieldSelector", Value: fields) }
            .Where(q => !string.IsNullOrEmpty(q.Value)).Select(q => $"{q.Name}={Uri.EscapeDataString(q.Value!)}"));

    private static async Task RequireMetricsAsync(ApiSession session, CancellationToken cancellationToken)
    {
        try
        {
            await session.GetAsync(Metrics, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsServiceUnavailable)
        {
            throw new CommandException("Metrics API not available" + (await HasSimulatedNodesAsync(session, cancellationToken)
                ? ": simulated pods use only what they are told to; try `mk annotate pod NAME simulator.mk.dev/cpu=100m`"
                : ""));
        }
    }

    private static async Task<bool> HasSimulatedNodesAsync(ApiSession session, CancellationToken cancellationToken)
    {
        try
        {
            var nodes = await session.GetAsync($"/api/v1/nodes?limit=1&{Query(SimulatedNodes.Label, null)}", cancellationToken);
            return nodes["items"] is JsonArray { Count: > 0 };
        }
        catch (StatusException)
        {
            return false;
        }
    }

    private static async Task<List<T>> ReadAsync<T>(ApiSession session, string collection, string? name, string query,
        CancellationToken cancellationToken)
        where T : ApiRecord
    {
        if (!string.IsNullOrEmpty(name))
            return [await session.GetAsync<T>($"{collection}/{Uri.EscapeDataString(name)}", cancellationToken)];
        var list = await session.GetAsync($"{collection}?{query}".TrimEnd('?'), cancellationToken);
        return [.. (list["items"] as JsonArray ?? []).Select(item => ApiJson.FromDocument<T>(item!))];
    }
}
