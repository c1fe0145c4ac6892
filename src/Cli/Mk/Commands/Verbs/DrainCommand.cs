using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk drain</c>: cordons the node and evicts its pods through the eviction API, so that disruption budgets hold.</summary>
public sealed class DrainCommand(TimeProvider time)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);

    private readonly NodeCommands _nodes = new();
    private readonly Option<bool> _ignoreDaemonSets = new("--ignore-daemonsets") { Description = "ignore DaemonSet-managed pods" };
    private readonly Option<bool> _deleteEmptyDir =
        new("--delete-emptydir-data") { Description = "continue even if there are pods using emptyDir (the data will be deleted)" };
    private readonly Option<bool> _force =
        new("--force") { Description = "continue even if there are pods that do not declare a controller" };
    private readonly Option<long> _grace =
        new("--grace-period")
        {
            Description =
            "period of time in seconds given to each pod to terminate gracefully (-1 uses the value of the pod)",
            DefaultValueFactory = _ => -1
        };
    private readonly Option<bool> _disableEviction =
        new("--disable-eviction")
        {
            Description =
            "delete the pods instead of evicting them, which bypasses checking PodDisruptionBudgets"
        };
    private readonly DurationOption _timeout = new("--timeout", "length of time to wait before giving up, such as 60s (0s waits forever)");

    private DryRunOption DryRun => _nodes.DryRun;

    public static Command Build(TimeProvider time)
    {
        var drain = new DrainCommand(time);
        return new Connection().Verb(Define(drain), drain.RunAsync);
    }

    /// <summary>Runs <c>mk drain</c> with these words, on a connection that stays open.</summary>
    internal static Task RunAsync(KubeClient client, string[] words, TimeProvider time, CancellationToken cancellationToken)
    {
        var drain = new DrainCommand(time);
        return drain.RunAsync(new ApiSession(client, "default"), Define(drain).Parse(words), cancellationToken);
    }

    private static Command Define(DrainCommand drain)
    {
        var command = new Command("drain", "Drain node in preparation for maintenance")
        {
            drain._ignoreDaemonSets, drain._deleteEmptyDir, drain._force, drain._timeout, drain._grace, drain._disableEviction,
        };
        return drain._nodes.AddTo(command);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        List<(string Node, List<string> Problems)> pending = [];
        foreach (var name in await _nodes.MarkAsync(session, arguments, unschedulable: true, cancellationToken))
        {
            if (await DrainAsync(session, name, arguments, cancellationToken) is [_, ..] problems) pending.Add((name, problems));
            else await Console.Out.WriteLineAsync($"node/{name} drained{DryRun.Suffix(arguments)}", CancellationToken.None);
        }

        return pending.Count == 0 ? 0 : throw new CommandLineException(string.Join('\n',
        [
            .. pending.Select(p =>
                $"error: unable to drain node \"{p.Node}\" due to error: {Failures.Join(p.Problems)}, continuing command..."),
            "There are pending nodes to be drained:", .. pending.Select(p => " " + p.Node),
            .. pending is [var only] ? only.Problems : pending.Select(p => Failures.Join(p.Problems)),
        ]));
    }

    /// <returns>Why the node is not drained.</returns>
    private async Task<List<string>> DrainAsync(ApiSession session, string node, ParseResult arguments, CancellationToken cancellationToken)
    {
        var consent =
            new DrainConsent(arguments.GetValue(_ignoreDaemonSets), arguments.GetValue(_deleteEmptyDir), arguments.GetValue(_force));
        var (leaving, problems, warnings) = await DrainPlan.ReadAsync(session, node, consent, cancellationToken);
        if (problems.Count > 0) return problems;
        if (warnings.Count > 0) await Console.Error.WriteLineAsync("Warning: " + string.Join("; ", warnings), CancellationToken.None);
        foreach (var pod in DryRun.IsClient(arguments) || !arguments.GetValue(_disableEviction) ? leaving : [])
            await Console.Out.WriteLineAsync($"evicting pod {pod.Key}{DryRun.Suffix(arguments)}", CancellationToken.None);
        if (DryRun.IsClient(arguments)) return [];
        using var limit = DurationOption.Limit(_timeout.Read(arguments));
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await Task.WhenAll(leaving.Select(p => EvictAsync(session, p, arguments, either.Token)));
            return [];
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ["global timeout reached: " + arguments.GetValue(_timeout)];
        }
    }

    private async Task EvictAsync(ApiSession session, Pod pod, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (ns, name) = (pod.Namespace, pod.Name);
        var path = ApiPath.Of<Pod>(ns, name);
        while (true)
        {
            try
            {
                await SendAsync(session, pod, path, arguments, cancellationToken);
                break;
            }
            catch (StatusException e) when (e.IsNotFound)
            {
                return;
            }
            catch (StatusException e) when (e.IsNamespaceTerminating)
            {
                break; // the pod is deleted with its namespace
            }
            catch (StatusException e) when (e.Status.Code == 429)
            {
                await Console.Error.WriteLineAsync(
                    $"error when evicting pods/\"{name}\" -n \"{ns}\" (will retry after {Retry.TotalSeconds:0}s): {e.Status.Message}",
                    CancellationToken.None);
                await Task.Delay(Retry, time, cancellationToken);
            }
        }

        if (DryRun.IsServer(arguments)) return;
        // A node that drains itself may list only its own pods, and gets no answer about one that is gone.
        var selector = Uri.EscapeDataString($"spec.nodeName={pod.Spec?.NodeName},metadata.name={name}");
        while (await TryGetAsync<PodList>(session, $"{ApiPath.Of<Pod>(ns)}?fieldSelector={selector}", cancellationToken) is { } list
            && list.Items.Any(left => left.Uid == pod.Uid))
            await Task.Delay(TimeSpan.FromMilliseconds(300), time, cancellationToken);
        await Console.Out.WriteLineAsync($"pod/{name} {(arguments.GetValue(_disableEviction) ? "deleted" : "evicted")}",
            CancellationToken.None);
    }

    /// <summary>Requests the eviction of a pod, or with <c>--disable-eviction</c> its deletion.</summary>
    private Task SendAsync(ApiSession session, Pod pod, string path, ParseResult arguments, CancellationToken cancellationToken)
    {
        var options = new JsonObject();
        if (arguments.GetValue(_grace) is >= 0 and var seconds) options["gracePeriodSeconds"] = seconds;
        if (DryRun.IsServer(arguments)) options["dryRun"] = new JsonArray("All");
        if (arguments.GetValue(_disableEviction))
        {
            options["apiVersion"] = "v1";
            options["kind"] = "DeleteOptions";
            return session.SendAsync(HttpMethod.Delete, path, options, null, cancellationToken);
        }

        var eviction = new JsonObject
        {
            ["apiVersion"] = "policy/v1",
            ["kind"] = "Eviction",
            ["metadata"] = new JsonObject { ["name"] = pod.Name, ["namespace"] = pod.Namespace },
            ["deleteOptions"] = options,
        };
        return session.SendAsync(HttpMethod.Post, path + "/eviction", eviction, null, cancellationToken);
    }

    private static async Task<T?> TryGetAsync<T>(ApiSession session, string path, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await session.GetAsync<T>(path, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return null;
        }
    }
}
