using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Rehearsing;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk rehearse</c>. Exit code 1 means a finding, so every error has 2.</summary>
internal sealed class RehearseCommand(TimeProvider time)
{
    private readonly Option<string[]> _dumps = new("--filename", "-f")
    {
        Description = "read a dump instead of a live cluster: output of kubectl, a must-gather or a support bundle, also as an archive",
        HelpName = "FILE",
    };
    private readonly Option<string[]> _losses = new("--lose")
    {
        Description = "try only the loss of this node, or of the nodes with a label, such as topology.kubernetes.io/zone=b",
        HelpName = "NODE|LABEL",
    };
    private readonly Option<bool> _drain = new("--drain") { Description = "try only the drain of all nodes in turn, and any --lose" };
    private readonly Option<bool> _surge =
        new("--surge") { Description = "upgrade as clouds do: add a new node, drain the old one, and remove it" };
    private readonly Option<string?> _maxUnavailable =
        new("--max-unavailable") { Description = "drain this many nodes at once, such as 2 or 25% (default 1)", HelpName = "NUMBER" };
    private readonly Option<bool?> _autoscaler =
        new("--autoscaler") { Description = "assume that an autoscaler adds nodes, or with =false that none does (default: detect)" };
    private readonly Option<string[]> _needs = new("--need")
    {
        Description = "how many ready pods a workload needs, such as shop/cache=1; can be repeated",
        HelpName = "WORKLOAD=PODS",
    };
    private readonly Option<string[]> _namespaces =
        new("--namespace", "-n") { Description = "report only the workloads of this namespace", HelpName = "NAME" };
    private readonly Option<string?> _failOn = new("--fail-on")
    {
        Description = "exit with 1 from this harm on: AtRisk, NotJudged, Outage, WaitsForOperator, Degraded, BlocksDrain, Down, LosesData "
            + "or never (default Outage)",
        HelpName = "HARM",
    };
    private readonly Option<string?> _accept =
        new("--accept") { Description = "do not fail for the known findings in this file", HelpName = "FILE" };
    private readonly Option<string[]> _changes =
        new("--apply") { Description = "change the copy with these manifests before the faults", HelpName = "FILE" };
    private readonly Option<string?> _save = new("--save") { Description = "save the copy in a file that -f reads", HelpName = "FILE" };
    private readonly Option<bool> _keep = new("--keep") { Description = "leave the copy running as a simulated cluster" };
    private readonly Option<string?> _output =
        new("--output-dir") { Description = "where to write the reports (default mk-rehearse)", HelpName = "DIR" };
    private readonly Option<string?> _kubeconfig =
        new("--kubeconfig") { Description = "path to the kubeconfig file (default $KUBECONFIG or ~/.kube/config)", HelpName = "FILE" };
    private readonly Option<string?> _context =
        new("--context") { Description = "name of the kubeconfig context to copy", HelpName = "NAME" };

    public static Command Build(TimeProvider time)
    {
        var own = new RehearseCommand(time);
        var command = new CommandWithFailureCode("rehearse", 2,
            "Try an upgrade, and the loss of each node and zone, on a copy of your cluster")
        {
            CleansUp = true,
        };
        Option[] options =
        [
            own._dumps, own._losses, own._drain, own._surge, own._maxUnavailable, own._autoscaler, own._needs, own._changes,
            own._namespaces, own._failOn, own._accept, own._save, own._keep, own._output, own._kubeconfig, own._context,
        ];
        foreach (var option in options) command.Options.Add(option);
        command.SetAction(own.RunAsync);
        return command.AllowsOneOf(own._dumps, own._kubeconfig).AllowsOneOf(own._dumps, own._context);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        // 1. Check the flags, and read the cluster.
        var files = new RehearsalFiles(result.GetValue(_output) ?? "mk-rehearse", result.GetValue(_save));
        files.Check();
        var gate = RehearsalGate.Of(result.GetValue(_failOn), result.GetValue(_accept));
        var style = new UpgradeStyle(result.GetValue(_surge), result.GetValue(_maxUnavailable));
        var needs = Array.ConvertAll(result.GetValue(_needs) ?? [], ParseNeed);
        using var kept = result.GetValue(_keep) ? new KeptCopy(result.Kinds, files.Cluster, time) : null;
        List<string> notes = [];
        var changes = result.GetValue(_changes) is [_, ..] manifests ? CopyReader.ReadChanges(manifests, notes) : [];
        var copy = await ReadAsync(result, cancellationToken);
        var namespaces = Namespaces(result, copy, changes);
        var faults = FaultPlan.For(copy, result.GetValue(_losses) ?? [], result.GetValue(_drain), notes, style);
        files.CreateFolder();
        files.Save(copy);

        // 2. Try the faults.
        var request = new RehearsalRequest(faults, [.. copy.Unread], copy.Objects.Count(), changes.Count, kept?.Seed)
        {
            HasAutoscaler = result.GetValue(_autoscaler),
            Release = copy.Release,
            Needs = needs,
        };
        var (run, failure) = await TryAsync(request, copy, changes, cancellationToken);
        var start = run.Start!;
        var outcomes = run.Outcomes.ToList();

        // 3. Report.
        var canGrow = style.Surge || request.HasAutoscaler == true || changes.Count > 0;
        var report = new RehearsalReport(copy.Source, start.Workloads ?? [], outcomes, [.. copy.Notes(), .. notes, .. start.Notes ?? []])
        {
            Unready = start.Unready ?? [],
            Gate = gate,
            UntriedFaults = run.Untried,
            UnusedEntries = failure is null ? gate.Unused(outcomes) : [],
            HasOneNode = copy.Nodes.Count == 1 && !canGrow,
            Limits = CopyLimits.Of(copy) with { HasChosenLosses = result.GetValue(_losses) is [_, ..] },
        }.NarrowedTo(namespaces);
        await Console.Out.WriteLineAsync($"\n{new RehearsalText(report).Text()}", CancellationToken.None);
        await Console.Out.WriteLineAsync($"Reports: {RehearsalText.Listed(files.Write(report, result.GetValue(_accept)))}",
            CancellationToken.None);
        if (failure is not null) throw new CommandException(failure);
        if (kept is not null) await kept.StartAsync(copy.Release, cancellationToken);
        return report.Fails ? 1 : 0;
    }

    private static StatedNeed ParseNeed(string text) =>
        text.Split('=') is [[_, ..] workload, var count] && int.TryParse(count, CultureInfo.InvariantCulture, out var pods) && pods > 0
            ? new StatedNeed(workload, pods)
            : throw new CommandException($"--need: \"{text}\" must be a workload and at least one pod, such as shop/cache=1");

    /// <summary>A misspelled namespace would make any rehearsal pass.</summary>
    private List<string> Namespaces(ParseResult result, ClusterCopy copy, List<JsonObject> changes)
    {
        var named = CommaLists.Split(result.GetValue(_namespaces)).Distinct(StringComparer.Ordinal).ToList();
        var known = copy.Placements.Keys.Select(pod => pod.Split('/')[0])
            .Concat(changes.Select(change => $"{change["metadata"]?["namespace"]}"));
        return named.Except(known, StringComparer.Ordinal).FirstOrDefault() is { } unknown
            ? throw new CommandException($"--namespace: {copy.Source} has no pod in the namespace \"{unknown}\"")
            : named;
    }

    private async Task<ClusterCopy> ReadAsync(ParseResult result, CancellationToken cancellationToken)
    {
        // Standard input cannot be cancelled.
        if (result.GetValue(_dumps) is [_, ..] dumps)
            return await Task.Run(() => CopyReader.Read(dumps), cancellationToken).WaitAsync(cancellationToken);
        await using var session = Connection.Open(result.GetValue(_kubeconfig), result.GetValue(_context));
        return await CopyReader.ListAsync(session, cancellationToken);
    }

    /// <returns>The run, and why it has not finished.</returns>
    private async Task<(RehearsalRun Run, string? Failure)> TryAsync(RehearsalRequest request, ClusterCopy copy, List<JsonObject> changes,
        CancellationToken cancellationToken)
    {
        using var progress = ProgressPrinter.OfStandardError(time);
        progress.Line(
            $"Copied {Report.Count(copy.Nodes.Count, "node")} and {Report.Count(copy.Placements.Count, "pod")} from {copy.Source}");
        var lines = copy.Objects.Concat(changes.Select(change => change.ToJsonString()));
        var run = new RehearsalRun(request, remaining => RehearsalHost.RunAsync(remaining, lines, cancellationToken), progress);
        return (run, await run.RunAsync());
    }
}
