using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Rehearsing;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Exploring;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk rehearse</c>. Exit code 1 means a finding, so every error has 2.</summary>
internal sealed class RehearseCommand(TimeProvider time)
{
    private readonly Option<string[]> _dumps = new("--filename", "-f")
    {
        Description = "read a dump instead of a live cluster: the output of kubectl get, or the folder of kubectl cluster-info dump",
        HelpName = "FILE",
    };
    private readonly Option<string[]> _losses = new("--lose")
    {
        Description = "try only the loss of this node, or of the nodes with a label, such as topology.kubernetes.io/zone=b",
        HelpName = "NODE|LABEL",
    };
    private readonly Option<bool> _drain = new("--drain") { Description = "try only the drain of all nodes in turn, and any --lose" };
    private readonly Option<string[]> _changes =
        new("--apply") { Description = "change the copy with these manifests before the faults", HelpName = "FILE" };
    private readonly Option<string?> _save = new("--save") { Description = "save the copy in a file that -f reads", HelpName = "FILE" };
    private readonly Option<bool> _keep = new("--keep") { Description = "leave the copy running as a simulated cluster" };
    private readonly Option<string?> _output =
        new("--output-dir") { Description = "where to write report.html and report.json (default mk-rehearse)", HelpName = "DIR" };
    private readonly Option<string?> _kubeconfig =
        new("--kubeconfig") { Description = "path to the kubeconfig file (default $KUBECONFIG or ~/.kube/config)", HelpName = "FILE" };
    private readonly Option<string?> _context =
        new("--context") { Description = "name of the kubeconfig context to copy", HelpName = "NAME" };

    public static Command Build(TimeProvider time)
    {
        var own = new RehearseCommand(time);
        var command = new CommandWithFailureCode("rehearse", 2,
            "Find what stays down in a copy of your cluster when a node or a zone fails")
        {
            CleansUp = true,
        };
        Option[] options =
            [own._dumps, own._losses, own._drain, own._changes, own._save, own._keep, own._output, own._kubeconfig, own._context];
        foreach (var option in options) command.Options.Add(option);
        command.SetAction(own.RunAsync);
        return command.AllowsOneOf(own._dumps, own._kubeconfig).AllowsOneOf(own._dumps, own._context);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var files = new RehearsalFiles(result.GetValue(_output) ?? "mk-rehearse", result.GetValue(_save));
        files.Check();
        using var kept = result.GetValue(_keep) ? new KeptCopy(files.Cluster, time) : null;
        List<string> notes = [];
        var changes = result.GetValue(_changes) is [_, ..] manifests ? CopyReader.ReadChanges(manifests, notes) : [];
        var copy = await ReadAsync(result, cancellationToken);
        var faults = FaultPlan.For(copy, result.GetValue(_losses) ?? [], result.GetValue(_drain), notes);
        files.CreateFolder();
        files.Save(copy);

        var request = new RehearsalRequest(faults, [.. copy.Unread], copy.Objects.Count(), changes.Count, kept?.Seed);
        var messages = RehearsalHost.RunAsync(request, copy.Objects.Concat(changes.Select(change => change.ToJsonString())),
            cancellationToken);
        var report = await FollowAsync(messages, new RehearsalReport(copy.Source, [], [], [.. copy.Notes(), .. notes]), copy, faults.Count);

        await Console.Out.WriteLineAsync($"\n{report.Text()}");
        files.Write(report);
        await Console.Out.WriteLineAsync($"Reports: {files.Page} and {files.Json}");
        if (kept is not null) await kept.StartAsync(cancellationToken);
        return report.Findings.Count > 0 ? 1 : 0;
    }

    private async Task<ClusterCopy> ReadAsync(ParseResult result, CancellationToken cancellationToken)
    {
        // Standard input cannot be cancelled.
        if (result.GetValue(_dumps) is [_, ..] dumps)
            return await Task.Run(() => CopyReader.Read(dumps), cancellationToken).WaitAsync(cancellationToken);
        await using var session = Connection.Open(result.GetValue(_kubeconfig), result.GetValue(_context));
        return await CopyReader.ListAsync(session, cancellationToken);
    }

    private async Task<RehearsalReport> FollowAsync(IAsyncEnumerable<RehearsalMessage> messages, RehearsalReport report, ClusterCopy copy,
        int total)
    {
        using var progress = ProgressPrinter.OfStandardError(time);
        progress.Line(
            $"Copied {Report.Count(copy.Nodes.Count, "node")} and {Report.Count(copy.Placements.Count, "pod")} from {copy.Source}");
        List<FaultOutcome> outcomes = [];
        await foreach (var message in messages)
        {
            if (message.Outcome is not { } outcome)
            {
                report = report with { Workloads = message.Workloads ?? [], Notes = [.. report.Notes, .. message.Notes ?? []] };
                progress.Step(0, total, $"Trying {Report.Count(total, "fault")}", isWorthKeeping: true);
                continue;
            }

            outcomes.Add(outcome);
            var harmed = outcome.Verdicts.Count(verdict => verdict.Harm > Harm.NotJudged);
            var done = outcomes.Count(tried => tried.Fault != FaultOutcome.OfChange);
            progress.Step(done, total, $"  [{done}/{total}] {outcome.Fault}: {Report.Count(harmed, "workload")} harmed",
                isWorthKeeping: false);
        }

        return report with { Outcomes = outcomes };
    }
}
