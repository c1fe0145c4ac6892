using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Commands.Completion;

/// <summary>The candidates that depend on the cluster: contexts, namespaces, kinds, and the names of objects and processes.</summary>
internal static class ClusterWords
{
    private const string OnlyMetadata = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

    private delegate Task<IEnumerable<string>> Lookup(ApiSession session, CancellationToken cancellationToken);

    /// <returns>Nothing if the cluster does not answer: the other candidates are still of use.</returns>
    public static async Task<IReadOnlyList<string>> FindAsync(PartialLine line)
    {
        try
        {
            if (line.Option?.Name == "--context" || (line.IsAtArgument && line.CommandName is "config use-context" or "config set-context"))
                return Contexts(line);
            return [.. LocalNames(line), .. LookupFor(line) is { } lookup ? await RunAsync(line, lookup) : []];
        }
        catch (Exception e) when (e is CommandException or CommandLineException or KubeConfigException or StatusException
            or HttpRequestException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>The processes and nodes of the local cluster, if this user may read its state.</summary>
    private static IEnumerable<string> LocalNames(PartialLine line)
    {
        var paths = ClusterPaths.From(line.Values.GetValueOrDefault("--state"));
        using var readable = line.IsAtArgument ? RegularFiles.OpenRead(paths.SpecFile) : null;
        if (readable is null || ClusterSpec.Load(paths) is not { } spec) return [];
        var kind = line.Command.Kinds.Of(spec);
        var plan = kind.PlanOf(spec);
        var (processes, nodes) = (plan.Processes(paths), kind.Targets().NodeNames(plan, line.CommandName));
        if (!line.Command.WorksIn(kind)) return [];
        return line.CommandName switch
        {
            "kill" or "stop" or "start" or "pause" or "resume" or "cut" or "heal" => processes.Select(p => p.Name).Concat(nodes),
            "fill-disk" or "slow-disk" => processes.Where(p => p.Kind == ProcessKind.Store).Select(p => p.Name),
            "logs" => processes.Select(p => p.Name),
            "ssh" or "shutdown" => nodes,
            _ => [],
        };
    }

    private static Lookup? LookupFor(PartialLine line)
    {
        if (line.Option?.Name is "--namespace" or "--at-namespace") return Names("namespaces");
        if (line is { CommandName: "fault add", Option.Name: "--resource" or "--at-resource" }) return KindsAsync;
        if (!line.IsAtArgument) return null;
        var isFirst = line.Arguments.Count == 0;
        var slashed = line.Current.Split('/') is [var type, _] ? Names(type, type + "/") : null;
        return (line.CommandName.StartsWith("rollout ", StringComparison.Ordinal) ? "rollout *" : line.CommandName) switch
        {
            "logs" or "exec" or "port-forward" or "top pod" when isFirst => slashed ?? Names("pods"),
            "fault clear" => Faults.FaultCommand.IdsAsync,
            "cordon" or "uncordon" or "drain" or "top node" => Names("nodes"),
            "get" or "describe" or "delete" or "edit" or "patch" or "label" or "annotate" or "taint" or "scale" or "wait" or "diff"
                or "expose" or "autoscale" or "set image" or "rollout *" =>
                slashed ?? (isFirst ? KindsAsync : Names(line.Arguments[0])),
            _ => null,
        };
    }

    private static Lookup Names(string word, string prefix = "") => async (session, cancellation) =>
    {
        if ((await ResourceCatalog.ReadAsync(session, cancellation)).Find(word) is not { } type) return [];
        var list = await session.GetAsync(type.Path(session.Namespace), cancellation, OnlyMetadata);
        return OutputOption.Items(list).Select(o => prefix + (string?)o["metadata"]?["name"]);
    };

    private static async Task<IEnumerable<string>> KindsAsync(ApiSession session, CancellationToken cancellationToken) =>
        (await ResourceCatalog.ReadAsync(session, cancellationToken)).All.Where(r => r.Can("list")).Select(r => r.Plural);

    private static List<string> Contexts(PartialLine line) =>
    [
        .. Connection.FindKubeconfig(line.Values.GetValueOrDefault("--kubeconfig")).Split(':').Where(File.Exists)
            .SelectMany(file => KubeconfigFile.Read(file)["contexts"]?.AsArray() ?? []).Select(c => (string?)c?["name"]).OfType<string>(),
    ];

    /// <summary>Connects with the options that are already on the line.</summary>
    private static async Task<IReadOnlyList<string>> RunAsync(PartialLine line, Lookup lookup)
    {
        IReadOnlyList<string> found = [];
        var command = new Connection().Verb(new Command("lookup"), async (session, _, cancellation) =>
        {
            found = [.. await lookup(session, cancellation)];
            return 0;
        });
        var values = new Dictionary<string, string>(line.Values);
        values.TryAdd("--request-timeout", "5s");
        var parsed = command.Parse([.. values.Where(v => command.Options.Any(o => o.Name == v.Key)).Select(v => $"{v.Key}={v.Value}")]);
        if (parsed.Errors.Count == 0) await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
        return found;
    }
}
