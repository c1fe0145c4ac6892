using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk rollout status|history|undo|restart|pause|resume</c> for Deployments, StatefulSets and DaemonSets.</summary>
public sealed class RolloutCommand(TimeProvider time)
{
    private const string MergePatch = "application/merge-patch+json";

    public static Command Build(TimeProvider time)
    {
        var rollout = new RolloutCommand(time);
        var command = new Command("rollout", "Manage the rollout of a deployment, statefulset or daemonset")
        {
            rollout.Status(),
            History(),
            Undo(),
            Patch("restart", "Restart a resource", "restarted", rollout.Restart),
            Patch("pause", "Mark the provided resource as paused", "paused", Pause),
            Patch("resume", "Resume a paused resource", "resumed", Resume),
        };
        return command;
    }

    /// <summary>The patch of an object's spec, or why there is none.</summary>
    private sealed record Change(JsonObject? Spec = null, string? Refusal = null);

    private static Change Pause(Workload? workload) =>
        workload?.Item is not Deployment ? new(Refusal: "pausing is not supported")
        : workload.IsPaused ? new(Refusal: "is already paused")
        : new(new JsonObject { ["paused"] = true });

    private static Change Resume(Workload? workload) =>
        workload?.Item is not Deployment ? new(Refusal: "resuming is not supported")
        : !workload.IsPaused ? new(Refusal: "is not paused")
        : new(new JsonObject { ["paused"] = null });

    private Change Restart(Workload? workload)
    {
        if (workload is null) return new(Refusal: "restarting is not supported");
        if (workload.IsPaused) return new(Refusal: "can't restart paused deployment (run rollout resume first)");
        var now = time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        var metadata = new JsonObject { ["annotations"] = new JsonObject { ["kubectl.kubernetes.io/restartedAt"] = now } };
        return new(new JsonObject { ["template"] = new JsonObject { ["metadata"] = metadata } });
    }

    /// <summary>Runs the action for each named object, or for all objects of a type. A failure does not stop the others.</summary>
    private static Command ForEach(Command command, Func<ApiSession, ResourceTarget, ParseResult, CancellationToken, Task> act)
    {
        var words = Words.Argument("RESOURCE", "TYPE [NAME...] or TYPE/NAME...");
        var selector = new Option<string?>("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
        command.Arguments.Add(words);
        command.Options.Add(selector);
        return new Connection().Verb(command, async (session, arguments, cancellation) =>
        {
            var targets = await TargetsAsync(session, arguments.GetValue(words)!, arguments.GetValue(selector), cancellation);
            if (targets.Count == 0) await Console.Error.WriteLineAsync($"No resources found in {session.Namespace} namespace.");
            var exitCode = 0;
            foreach (var target in targets)
            {
                try
                {
                    await act(session, target, arguments, cancellation);
                }
                catch (Exception e) when (e is CommandException or StatusException)
                {
                    exitCode = 1;
                    await Console.Error.WriteLineAsync(e is StatusException status ? ErrorText.Of(status) : "error: " + e.Message);
                }
            }

            return exitCode;
        });
    }

    private static async Task<List<ResourceTarget>> TargetsAsync(ApiSession session, string[] words, string? selector,
        CancellationToken cancellationToken)
    {
        if (words.Length == 0) throw new CommandException("required resource not specified");
        var query = string.IsNullOrEmpty(selector) ? "" : "?labelSelector=" + Uri.EscapeDataString(selector);
        List<ResourceTarget> targets = [];
        foreach (var target in ResourceArguments.Parse(words, await ResourceCatalog.ReadAsync(session, cancellationToken)))
        {
            if (target.Name is null)
                targets.AddRange(OutputOption.Items(await session.GetAsync(target.Type.Path(session.Namespace) + query, cancellationToken))
                    .Select(item => target with { Name = (string?)item["metadata"]?["name"] }));
            else if (query.Length == 0) targets.Add(target);
            else throw new CommandException("name cannot be provided when a selector is specified");
        }

        return targets;
    }

    private static string GroupKind(ResourceTarget target) => $"{target.Type.Kind}.{target.Type.Group}".TrimEnd('.');

    private static Command Patch(string verb, string description, string done, Func<Workload?, Change> plan) =>
        ForEach(new Command(verb, description), async (session, target, _, cancellation) =>
        {
            var (spec, refusal) = plan(await Workload.ReadAsync(session, target, cancellation));
            if (spec is null) throw new CommandException($"{target.Type.GroupResource} \"{target.Name}\" {refusal}");
            var path = target.Type.Path(session.Namespace, target.Name) + "?fieldManager=mk";
            await session.SendAsync(HttpMethod.Patch, path, new JsonObject { ["spec"] = spec }, MergePatch, cancellation);
            await Console.Out.WriteLineAsync($"{target.Type.Named(target.Name!)} {done}");
        });

    private Command Status()
    {
        var watch = new Option<bool>("--watch", "-w")
        {
            Description = "watch the status of the rollout until it is done",
            DefaultValueFactory = _ => true,
        };
        var timeout =
            new Option<string>("--timeout")
            {
                Description = "length of time to wait before giving up, such as 60s (0s waits forever)",
                DefaultValueFactory = _ => "0s",
            };
        return ForEach(new Command("status", "Show the status of the rollout") { watch, timeout },
            async (session, target, arguments, cancellation) =>
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
                if (ShortDuration.Parse(arguments.GetValue(timeout)!) is { Ticks: > 0 } span) limit.CancelAfter(span);
                try
                {
                    await FollowAsync(session, target, arguments.GetValue(watch), limit.Token);
                }
                catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
                {
                    throw new CommandException("timed out waiting for the condition");
                }
            });
    }

    private async Task FollowAsync(ApiSession session, ResourceTarget target, bool watch, CancellationToken cancellationToken)
    {
        var last = "";
        while (true)
        {
            var status = (await Workload.ReadAsync(session, target, cancellationToken))?.Status
                ?? throw new CommandException($"no status viewer has been implemented for {GroupKind(target)}");
            if (status.HasFailed) throw new CommandException(status.Text);
            if (status.Text != last) await Console.Out.WriteLineAsync(status.Text);
            if (status.IsDone || !watch) return;
            last = status.Text;
            await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken);
        }
    }

    private static Command History()
    {
        var revision = new Option<long>("--revision") { Description = "see the details, including the pod template, of this revision" };
        return ForEach(new Command("history", "View rollout history") { revision },
            async (session, target, arguments, cancellation) =>
            {
                var workload = await Workload.ReadAsync(session, target, cancellation)
                    ?? throw new CommandException($"no history viewer has been implemented for \"{GroupKind(target)}\"");
                var history = await workload.HistoryAsync(session, cancellation);
                if (arguments.GetValue(revision) is > 0 and var wanted)
                {
                    var found = history.FirstOrDefault(r => r.Number == wanted)
                        ?? throw new CommandException("unable to find the specified revision");
                    await Console.Out.WriteAsync(
                        $"{target.Type.Named(target.Name!)} with revision #{wanted}\nPod Template:\n{PodTemplateText.Of(found.Template)}");
                    return;
                }

                await Console.Out.WriteLineAsync($"{target.Type.Named(target.Name!)} ");
                var rows = history.Select(
                    r => new[]
                    {
                        r.Number.ToString(CultureInfo.InvariantCulture),
                        r.Item.Annotations.GetValueOrDefault("kubernetes.io/change-cause") ?? "<none>",
                    });
                await Console.Out.WriteLineAsync(TextTable.Format(["REVISION", "CHANGE-CAUSE"], rows, gap: 2));
            });
    }

    private static Command Undo()
    {
        var to = new Option<long>("--to-revision") { Description = "revision to roll back to (0 is the previous one)" };
        var command = new Command("undo", "Undo a previous rollout") { to };
        var dryRun = new DryRunOption();
        dryRun.AddTo(command);
        return ForEach(command, async (session, target, arguments, cancellation) =>
        {
            var workload = await Workload.ReadAsync(session, target, cancellation)
                ?? throw new CommandException($"no rollbacker has been implemented for \"{GroupKind(target)}\"");
            if (workload.IsPaused)
                throw new CommandException(
                    "you cannot rollback a paused deployment; "
                    + $"resume it first with 'mk rollout resume deployment/{target.Name}' and try again");
            var revision = Earlier(workload, await workload.HistoryAsync(session, cancellation), arguments.GetValue(to));
            var outcome = "rolled back";
            if (dryRun.IsClient(arguments))
            {
                var prefix = workload.Item is Deployment ? "" : "will roll back to ";
                outcome = $"{prefix}Pod Template:\n{PodTemplateText.Of(revision.Template)}";
            }
            else if (PodTemplates.AreSame(revision.Template, workload.Template))
            {
                outcome = $"skipped rollback (current template already matches revision {revision.Number})";
            }
            else
            {
                var path = $"{target.Type.Path(session.Namespace, target.Name)}?fieldManager=mk&{dryRun.Query(arguments)}".TrimEnd('&');
                var template = ApiJson.ToDocument(PodTemplates.WithoutHash(revision.Template));
                var patch = new JsonArray(new JsonObject { ["op"] = "replace", ["path"] = "/spec/template", ["value"] = template });
                await session.SendAsync(HttpMethod.Patch, path, patch, "application/json-patch+json", cancellation);
            }

            await Console.Out.WriteLineAsync($"{target.Type.Named(target.Name!)} {outcome}{dryRun.Suffix(arguments)}");
        });
    }

    /// <param name="number">0 for the previous revision.</param>
    private static WorkloadRevision Earlier(Workload workload, IReadOnlyList<WorkloadRevision> history, long number)
    {
        if (number != 0)
            return history.FirstOrDefault(r => r.Number == number)
                ?? throw new CommandException($"unable to find specified revision {number} in history");
        return history.Count > 1 ? history[^2] : throw new CommandException(workload.Item is Deployment
            ? $"no rollout history found for deployment \"{workload.Item.Name}\""
            : "no last revision to roll back to");
    }
}
