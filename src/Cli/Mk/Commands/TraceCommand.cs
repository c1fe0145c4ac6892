using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Traces;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk trace</c>.</summary>
internal sealed class TraceCommand(TimeProvider time)
{
    private readonly Argument<string[]> _object = new("TYPE/NAME") { Description = "the object, such as deployment/web" };
    private readonly Option<string?> _ns =
        new("--namespace", "-n") { Description = "namespace of the object (default that of the current context)", HelpName = "NAME" };
    private readonly Option<bool> _all = new("--all") { Description = "show every recorded step, of all pods" };
    private readonly Option<string?> _back =
        new("--back") { Description = "show an earlier change: 1 is the one before the latest", HelpName = "N" };
    private readonly Option<string?> _output = new("--output", "-o") { Description = "output format: json", HelpName = "FORMAT" };
    private readonly Option<string?> _otlp =
        new("--otlp") { Description = "also send all steps to this collector, by OTLP over gRPC", HelpName = "HOST:PORT" };
    private readonly Option<string?> _state = StateOption.Create();

    public static Command Build(TimeProvider time)
    {
        var trace = new TraceCommand(time);
        var command = new Command("trace", "Show the latest change of an object on its way through the cluster, and where it has stopped")
        {
            trace._object, trace._ns, trace._all, trace._back, trace._output, trace._otlp, trace._state,
        };
        command.Requires(SharedNeeds.Traces);
        command.SetAction(trace.RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        if (result.GetValue(_object)!.SelectMany(word => word.Split('/')).ToArray() is not [{ Length: > 0 } type, { Length: > 0 } name])
            throw new CommandException("name one object, such as: mk trace deployment/web");
        if (result.GetValue(_output) is not (null or "json"))
            throw new CommandException($"--output must be json, not \"{result.GetValue(_output)}\"");
        if (!int.TryParse(result.GetValue(_back) ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var back))
            throw new CommandException($"--back must be a number of changes, such as 1, not \"{result.GetValue(_back)}\"");
        var collector = result.GetValue(_otlp) is not { } address ? null : TraceExport.ParseEndpoint(address)
            ?? throw new CommandException($"--otlp must be HOST:PORT, such as localhost:4317, not \"{address}\"");

        var traces = new ClusterTraces(result.Kinds, ClusterPaths.From(result.GetValue(_state)), time);
        var ns = result.GetValue(_ns) is { Length: > 0 } given ? given : await CurrentNamespaceAsync();
        var subject = ClusterTraces.SubjectOf(await ResolveAsync(type, traces.Cluster, cancellationToken), ns, name);
        var graph = traces.Read();
        var change = new Change(Choose(graph, subject, back));
        var view = TraceView.Of(change, traces.OutcomeOf(change, graph), graph, result.GetValue(_all));
        await Console.Out.WriteAsync(
            result.GetValue(_output) is null ? TraceText.Of(view) : JsonSerializer.Serialize(view, TraceJson.Default.TraceView) + "\n",
            CancellationToken.None);
        if (collector is not null)
            await Console.Error.WriteLineAsync($"Sent {change.All.Count} spans as trace {TraceUpload.Send(change, collector, time)}.",
                CancellationToken.None);
    }

    private static LinkedStep Choose(StepGraph graph, string subject, int back) => graph.ChangesOf(subject) switch
    {
        [] => throw new CommandException($"no change of {subject} is recorded; check its name and namespace. "
            + "Only recent changes are kept, and none of Leases or Events"),
        var changes => changes.ElementAtOrDefault(back)
            ?? throw new CommandException($"--back can be at most {changes.Count - 1} for {subject}; no earlier change is recorded"),
    };

    /// <summary>Built-in kinds need no API server.</summary>
    private static async Task<ResourceType> ResolveAsync(string word, LocalCluster cluster, CancellationToken cancellationToken)
    {
        if (BuiltInResources.All.Find(word) is { } builtIn) return builtIn;
        await using var session = Connection.Open(cluster.Paths.AdminKubeconfig);
        return (await ResourceCatalog.ReadAsync(session, cancellationToken)).Resolve(word);
    }

    private static async Task<string> CurrentNamespaceAsync()
    {
        try
        {
            await using var session = Connection.Open(kubeconfig: null);
            return session.Namespace;
        }
        catch (Exception e) when (e is CommandException or KubeConfigException)
        {
            return "default";
        }
    }
}
