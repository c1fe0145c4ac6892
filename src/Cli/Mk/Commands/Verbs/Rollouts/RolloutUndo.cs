using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Cli.Mk.Commands.Verbs.Rollouts;

/// <summary><c>mk rollout undo</c>: gives a workload the pod template of an earlier revision.</summary>
internal sealed class RolloutUndo
{
    /// <summary>The annotations that a Deployment keeps. It gets all others, such as the change cause, from the revision.</summary>
    private static readonly string[] OwnAnnotations =
    [
        LastApplied.Annotation, Workload.Revision, "deployment.kubernetes.io/revision-history", "deployment.kubernetes.io/desired-replicas",
        "deployment.kubernetes.io/max-replicas", "deprecated.deployment.rollback.to",
    ];

    private readonly Option<long> _to = new("--to-revision") { Description = "revision to roll back to (0 is the previous one)" };
    private readonly DryRunOption _dryRun = new();

    public static Command Build()
    {
        var undo = new RolloutUndo();
        var command = new Command("undo", "Undo a previous rollout") { undo._to };
        undo._dryRun.AddTo(command);
        var run = RolloutCommand.ForEach(command, undo.UndoAsync, tellsOfNone: false);
        return new Connection().Verb(command, run);
    }

    private async Task UndoAsync(ApiSession session, ChosenObject chosen, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (address, number) = (chosen.Address, arguments.GetValue(_to));
        if (chosen.Item["metadata"]?["annotations"]?[LastApplied.Annotation] is not null)
        {
            await Console.Error.WriteLineAsync($"Warning: resource {address.InErrors} was previously managed with 'mk apply'. "
                + $"Rolling back will not update the {LastApplied.Annotation} annotation, which may cause unexpected behavior on future "
                + "'mk apply' operations. Consider using 'mk apply' with your previous configuration file instead.",
                CancellationToken.None);
        }

        var workload = Workload.Of(address.Type, chosen.Item)
            ?? throw new CommandException($"no rollbacker has been implemented for \"{RolloutCommand.GroupKind(address)}\"");
        var revision = Earlier(workload, await workload.HistoryAsync(session, cancellationToken), number);
        var outcome = "rolled back";
        if (_dryRun.IsClient(arguments))
            outcome = $"{(workload.Item is Deployment ? "" : "will roll back to ")}Pod Template:\n{PodTemplateText.Of(revision.Template)}";
        else if (workload.IsPaused)
            throw new CommandException("you cannot rollback a paused deployment; resume it first with 'mk rollout resume' and try again");
        else if (PodTemplates.AreSame(revision.Template, workload.Template))
            outcome = $"skipped rollback (current template already matches revision {number})";
        else
            await RestoreAsync(session, address, arguments, Patch(workload, revision), cancellationToken);
        await Console.Out.WriteLineAsync($"{address.Display} {outcome}{_dryRun.Suffix(arguments)}", CancellationToken.None);
    }

    private async Task RestoreAsync(ApiSession session, ObjectAddress address, ParseResult arguments, JsonNode patch,
        CancellationToken cancellationToken)
    {
        try
        {
            await session.SendAsync(HttpMethod.Patch, ApiPath.With(address.Path, WriteFlags.UsualManager, _dryRun.Query(arguments)), patch,
                patch is JsonArray ? PatchMediaTypes.Json : PatchMediaTypes.StrategicMerge, cancellationToken);
        }
        catch (StatusException e)
        {
            throw new CommandException($"failed restoring revision {arguments.GetValue(_to)}: {e.Message}");
        }
    }

    private static JsonNode Patch(Workload workload, WorkloadRevision revision)
    {
        if (revision.Item is ControllerRevision)
        {
            var template = ApiJson.ToDocument(revision.Template);
            template["$patch"] = "replace";
            return new JsonObject { ["spec"] = new JsonObject { ["template"] = template } };
        }

        var annotations = workload.Item.Annotations.Where(a => OwnAnnotations.Contains(a.Key))
            .Concat(revision.Item.Annotations.Where(a => !OwnAnnotations.Contains(a.Key))).ToDictionary();
        return new JsonArray(
            Replace("/spec/template", ApiJson.ToDocument(PodTemplates.WithoutHash(revision.Template))),
            Replace("/metadata/annotations", annotations.ToJson()));

        static JsonObject Replace(string path, JsonNode value) => new() { ["op"] = "replace", ["path"] = path, ["value"] = value };
    }

    /// <param name="number">0 for the previous revision.</param>
    private static WorkloadRevision Earlier(Workload workload, IReadOnlyList<WorkloadRevision> history, long number)
    {
        if (number != 0)
        {
            return history.FirstOrDefault(r => r.Number == number)
                ?? throw new CommandException($"unable to find specified revision {number} in history");
        }

        return history.Count > 1 ? history[^2] : throw new CommandException(workload.Item is Deployment
            ? $"no rollout history found for deployment \"{workload.Item.Name}\""
            : "no last revision to roll back to");
    }
}
