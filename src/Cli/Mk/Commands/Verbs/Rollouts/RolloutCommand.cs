using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Cli.Mk.Commands.Verbs.Rollouts;

/// <summary><c>mk rollout status|history|undo|restart|pause|resume</c> for Deployments, StatefulSets and DaemonSets.</summary>
public sealed class RolloutCommand(TimeProvider time)
{
    public static Command Build(TimeProvider time)
    {
        var rollout = new RolloutCommand(time);
        var command = new Command("rollout", "Manage the rollout of a deployment, statefulset or daemonset")
        {
            rollout.Status(),
            History(),
            RolloutUndo.Build(),
            Patch("restart", "Restart a resource", "restarted", rollout.Restart),
            Patch("pause", "Mark the provided resource as paused", "paused", Pause),
            Patch("resume", "Resume a paused resource", "resumed", Resume),
        };
        return command;
    }

    /// <summary>Adds the choice of objects to a command, and returns what runs the action for each of them.</summary>
    /// <param name="tellsOfNone">Whether it says so if there are no objects.</param>
    internal static Func<ApiSession, ParseResult, CancellationToken, Task<int>> ForEach(Command command,
        Func<ApiSession, ChosenObject, ParseResult, CancellationToken, Task> act, bool tellsOfNone = true)
    {
        var choice = new ObjectChoice("TYPE [NAME...] or TYPE/NAME...", ChosenBy.Files | ChosenBy.Labels) { TypeMeansAll = true };
        choice.AddTo(command);
        return async (session, arguments, cancellation) =>
        {
            if (choice.Query(arguments) is { Words.Count: 0, Files.Count: 0 })
                throw new CommandException("required resource not specified");
            var (objects, count) = (await choice.ResolveAsync(session, arguments, cancellation), 0);
            var exitCode = await objects.ForEachAsync(ObjectReading.Live, chosen =>
            {
                count++;
                return act(session, chosen, arguments, cancellation);
            }, ifNone: null, cancellation);
            if (count == 0 && exitCode == 0 && tellsOfNone)
                await Console.Error.WriteLineAsync($"No resources found in {session.Namespace} namespace.", CancellationToken.None);
            return exitCode;
        };
    }

    internal static string GroupKind(ObjectAddress address) => $"{address.Type.Kind}.{address.Type.Group}".TrimEnd('.');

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
        const string Annotation = "kubectl.kubernetes.io/restartedAt";
        if (workload is null) return new(Refusal: "restarting is not supported");
        if (workload.IsPaused) return new(Refusal: "can't restart paused deployment (run rollout resume first)");
        var now = time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        if (workload.Template?.Metadata?.Annotations?.GetValueOrDefault(Annotation) == now)
            throw new CommandException($"failed to create patch for {workload.Item.Metadata?.Name}: if restart has already been triggered within the past second, please wait before attempting to trigger another");
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = now } };
        return new(new JsonObject { ["template"] = new JsonObject { ["metadata"] = metadata } });
    }

    private static Command Patch(string verb, string description, string done, Func<Workload?, Change> plan)
    {
        var (command, write) = (new Command(verb, description), new WriteFlags("kubectl-rollout") { HasDryRun = false });
        return write.Verb(command, ForEach(command, async (session, chosen, arguments, cancellation) =>
        {
            var (address, item, _) = chosen;
            var (spec, refusal) = plan(Workload.Of(address.Type, item));
            if (spec is null) throw new CommandException($"error: {address.Type.GroupResource} \"{address.Name}\" {refusal}");
            try
            {
                item = await session.SendAsync(HttpMethod.Patch, $"{address.Path}?{write.Query(arguments)}",
                    new JsonObject { ["spec"] = spec }, PatchMediaTypes.StrategicMerge, cancellation);
            }
            catch (StatusException e)
            {
                throw new CommandException($"failed to patch: {e.Message}");
            }

            await write.PrintAsync(arguments, address.Type, item, done);
        }));
    }

    private Command Status()
    {
        var watch = new Option<bool>("--watch", "-w")
        {
            Description = "watch the status of the rollout until it is done",
            DefaultValueFactory = _ => true,
        };
        var timeout = new DurationOption("--timeout", "length of time to wait before giving up, such as 60s (0s waits forever)");
        var command = new Command("status", "Show the status of the rollout") { watch, timeout };
        return new Connection().Verb(command, ForEach(command, async (session, chosen, arguments, cancellation) =>
        {
            using var limit = DurationOption.Limit(timeout.Read(arguments) is { Ticks: > 0 } span ? span : TimeSpan.Zero);
            var last = "";
            var isDone = await new ObjectWatch(session, time).UntilAsync(chosen.Address, item =>
            {
                var status = Workload.Of(chosen.Address.Type, item ?? throw new CommandException("object has been deleted"))?.Status
                    ?? throw new CommandException($"no status viewer has been implemented for {GroupKind(chosen.Address)}");
                if (status.HasFailed) throw new CommandException(status.Text);
                if (status.Text != last) Console.Out.WriteLine(last = status.Text);
                return status.IsDone || !arguments.GetValue(watch);
            }, limit.Token, cancellation);
            if (!isDone) throw new CommandException("timed out waiting for the condition");
        }));
    }

    private static Command History()
    {
        var revision = new Option<long>("--revision") { Description = "see the details, including the pod template, of this revision" };
        var command = new Command("history", "View rollout history") { revision };
        var show = ForEach(command, async (session, chosen, arguments, cancellation) =>
        {
            var workload = Workload.Of(chosen.Address.Type, chosen.Item)
                ?? throw new CommandException($"no history viewer has been implemented for \"{GroupKind(chosen.Address)}\"");
            var text = HistoryText(await workload.HistoryAsync(session, cancellation), arguments.GetValue(revision));
            await Console.Out.WriteLineAsync($"{chosen.Address.Display} {text}", CancellationToken.None);
        }, tellsOfNone: false);
        return new Connection().Verb(command, (session, arguments, cancellation) => arguments.GetValue(revision) is < 0 and var wrong
            ? throw new CommandException($"revision must be a positive integer: {wrong}")
            : show(session, arguments, cancellation));
    }

    /// <param name="wanted">0 for the list of all revisions.</param>
    private static string HistoryText(IReadOnlyList<WorkloadRevision> history, long wanted)
    {
        var title = wanted > 0 ? $"with revision #{wanted}\n" : "\n";
        if (history.Count == 0) return title + "No rollout history found.";
        if (wanted == 0)
        {
            var rows = history.Select(r => new[] { r.Number.ToString(CultureInfo.InvariantCulture), r.Cause ?? "<none>" });
            return title + TextTable.Format(["REVISION", "CHANGE-CAUSE"], rows, gap: 2);
        }

        var found = history.FirstOrDefault(r => r.Number == wanted) ?? throw new CommandException("unable to find the specified revision");
        return $"{title}Pod Template:\n{PodTemplateText.Of(found.TemplateWithCause)}";
    }
}
