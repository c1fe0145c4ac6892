using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk rollout status|history|undo|restart|pause|resume</c> for deployments.</summary>
public sealed class RolloutCommand(TimeProvider time)
{
    private const string Revision = "deployment.kubernetes.io/revision";
    private const string MergePatch = "application/merge-patch+json";

    public static Command Build(TimeProvider time)
    {
        var rollout = new RolloutCommand(time);
        var command = new Command("rollout", "Manage the rollout of a deployment")
        {
            rollout.Status(),
            History(),
            Undo(),
            Patch("restart", "Restart a resource", "restarted", Restart(time)),
            Patch("pause", "Mark the provided resource as paused", "paused",
                d => Paused(d.Spec?.Paused == true ? throw Refused(d, "is already paused") : true)),
            Patch("resume", "Resume a paused resource", "resumed",
                d => Paused(d.Spec?.Paused == true ? null : throw Refused(d, "is not paused"))),
        };
        return command;
    }

    private static JsonObject Paused(bool? value) => new() { ["spec"] = new JsonObject { ["paused"] = value } };

    private static CommandException Refused(Deployment deployment, string why) => new($"deployments.apps \"{deployment.Name}\" {why}");

    private static Argument<string[]> Words() =>
        new("RESOURCE") { Description = "deployment NAME, or deployment/NAME", Arity = ArgumentArity.ZeroOrMore };

    private static async Task<ResourceTarget> DeploymentAsync(ApiSession session, string[] words, CancellationToken cancellationToken)
    {
        if (words.Length == 0) throw new CommandException("required resource not specified");
        var target = ResourceArguments.One(words, await ResourceCatalog.ReadAsync(session, cancellationToken));
        if (target.Type.Kind == "Deployment") return target;
        await session.GetAsync(target.Type.Path(session.Namespace, target.Name), cancellationToken);
        throw new CommandException(target.Type.Kind is "StatefulSet" or "DaemonSet"
            ? $"mk rollout supports only Deployments; use kubectl rollout for a {target.Type.Kind}"
            : $"no status viewer has been implemented for {target.Type.Kind}");
    }

    private static Func<Deployment, JsonObject> Restart(TimeProvider time) => _ => new JsonObject
    {
        ["spec"] = new JsonObject
        {
            ["template"] = new JsonObject
            {
                ["metadata"] =
                    new JsonObject
                    {
                        ["annotations"] =
                        new JsonObject
                        {
                            ["kubectl.kubernetes.io/restartedAt"] = time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'",
                            CultureInfo.InvariantCulture)
                        }
                    },
            },
        },
    };

    private static Command Patch(string verb, string description, string done, Func<Deployment, JsonObject> patch)
    {
        var words = Words();
        return new Connection().Verb(new Command(verb, description) { words }, async (session, arguments, cancellation) =>
        {
            var target = await DeploymentAsync(session, arguments.GetValue(words)!, cancellation);
            var path = target.Type.Path(session.Namespace, target.Name);
            var current = await session.GetAsync<Deployment>(path, cancellation);
            await session.SendAsync(HttpMethod.Patch, path + "?fieldManager=mk", patch(current), MergePatch, cancellation);
            await Console.Out.WriteLineAsync($"{target.Type.Named(target.Name!)} {done}");
            return 0;
        });
    }

    private Command Status()
    {
        var words = Words();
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
        return new Connection().Verb(new Command("status", "Show the status of the rollout") { words, watch, timeout },
            async (session, arguments, cancellation) =>
            {
                var target = await DeploymentAsync(session, arguments.GetValue(words)!, cancellation);
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
                if (ShortDuration.Parse(arguments.GetValue(timeout)!) is { Ticks: > 0 } span) limit.CancelAfter(span);
                try
                {
                    return await FollowAsync(session, target, arguments.GetValue(watch), limit.Token);
                }
                catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
                {
                    throw new CommandException("timed out waiting for the condition");
                }
            });
    }

    private async Task<int> FollowAsync(ApiSession session, ResourceTarget target, bool watch, CancellationToken cancellationToken)
    {
        var last = "";
        while (true)
        {
            var status =
                RolloutStatus.Of(await session.GetAsync<Deployment>(target.Type.Path(session.Namespace, target.Name), cancellationToken));
            if (status.HasFailed) throw new CommandException(status.Text);
            if (status.Text != last) await Console.Out.WriteLineAsync(status.Text);
            if (status.IsDone || !watch) return 0;
            last = status.Text;
            await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken);
        }
    }

    private static Command History()
    {
        var words = Words();
        var revision = new Option<long>("--revision") { Description = "see the details, including the pod template, of this revision" };
        return new Connection().Verb(new Command("history", "View rollout history") { words, revision },
            async (session, arguments, cancellation) =>
            {
                var target = await DeploymentAsync(session, arguments.GetValue(words)!, cancellation);
                var deployment = await session.GetAsync<Deployment>(target.Type.Path(session.Namespace, target.Name), cancellation);
                var sets = await RevisionsAsync(session, deployment, cancellation);
                if (arguments.GetValue(revision) is > 0 and var wanted)
                {
                    var set = sets.FirstOrDefault(s => Number(s) == wanted)
                        ?? throw new CommandException("unable to find the specified revision");
                    await Console.Out.WriteAsync(
                        $"{target.Type.Named(target.Name!)} with revision #{wanted}\nPod Template:\n{Printing.Describing.PodTemplateText.Of(set.Spec?.Template ?? new())}");
                    return 0;
                }

                await Console.Out.WriteLineAsync($"{target.Type.Named(target.Name!)} ");
                var rows = sets.Select(
                    s => new[]
                    {
                        Number(s).ToString(CultureInfo.InvariantCulture),
                        s.Annotations.GetValueOrDefault("kubernetes.io/change-cause") ?? "<none>",
                    });
                await Console.Out.WriteLineAsync(TextTable.Format(["REVISION", "CHANGE-CAUSE"], rows, gap: 2));
                return 0;
            });
    }

    private static Command Undo()
    {
        var words = Words();
        var to = new Option<long>("--to-revision") { Description = "revision to roll back to (0 is the previous one)" };
        return new Connection().Verb(new Command("undo", "Undo a previous rollout") { words, to },
            async (session, arguments, cancellation) =>
            {
                var target = await DeploymentAsync(session, arguments.GetValue(words)!, cancellation);
                var path = target.Type.Path(session.Namespace, target.Name);
                var deployment = await session.GetAsync<Deployment>(path, cancellation);
                if (deployment.Spec?.Paused == true)
                    throw new CommandException(
                        "you cannot rollback a paused deployment; "
                        + $"resume it first with 'mk rollout resume deployment/{target.Name}' and try again");
                var sets = await RevisionsAsync(session, deployment, cancellation);
                var wanted = arguments.GetValue(to);
                var set = wanted > 0 ? sets.FirstOrDefault(s => Number(s) == wanted) : sets.Count > 1 ? sets[^2] : null;
                if (set is null)
                    throw new CommandException(wanted > 0
                        ? $"unable to find specified revision {wanted} in history"
                        : "no rollout history found for deployment \"" + target.Name + "\"");
                if (PodTemplates.AreSame(set.Spec?.Template, deployment.Spec?.Template))
                {
                    await Console.Out.WriteLineAsync(
                        $"{target.Type.Named(target.Name!)} skipped rollback (current template already matches revision {Number(set)})");
                    return 0;
                }

                var template = ApiJson.ToDocument(PodTemplates.WithoutHash(set.Spec?.Template ?? new()));
                var patch = new JsonArray(new JsonObject { ["op"] = "replace", ["path"] = "/spec/template", ["value"] = template });
                await session.SendAsync(HttpMethod.Patch, path + "?fieldManager=mk", patch, "application/json-patch+json", cancellation);
                await Console.Out.WriteLineAsync($"{target.Type.Named(target.Name!)} rolled back");
                return 0;
            });
    }

    private static long Number(ReplicaSet set) =>
        long.TryParse(set.Annotations.GetValueOrDefault(Revision), CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>The deployment's replica sets, the oldest revision first.</summary>
    private static async Task<IReadOnlyList<ReplicaSet>> RevisionsAsync(ApiSession session, Deployment deployment,
        CancellationToken cancellationToken) =>
            [.. (await OwnedObjects.ReplicaSetsAsync(session, deployment, cancellationToken)).OrderBy(Number)];
}
