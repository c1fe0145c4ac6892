using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk drain</c>: cordons the node and evicts its pods through the eviction API, so that disruption budgets hold.</summary>
public sealed class DrainCommand(TimeProvider time)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);

    private readonly Argument<string> _node = new("NODE") { Arity = ArgumentArity.ZeroOrOne };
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
    private readonly DryRunOption _dryRun = new();
    private readonly Option<string> _timeout =
        new("--timeout")
        {
            Description = "length of time to wait before giving up, such as 60s (0s waits forever)",
            DefaultValueFactory = _ => "0s",
        };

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
            drain._node, drain._ignoreDaemonSets, drain._deleteEmptyDir, drain._force, drain._timeout, drain._grace, drain._disableEviction,
        };
        drain._dryRun.AddTo(command);
        return command;
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var name = arguments.GetValue(_node) ?? throw Words.Mistake(arguments, "USAGE: drain NODE [flags]");
        name = name[(name.LastIndexOf('/') + 1)..];
        if (_dryRun.IsClient(arguments))
        {
            await session.GetAsync(ApiPath.Of<Node>(name: name), cancellationToken);
            await Console.Out.WriteLineAsync($"node/{name} cordoned (dry run)");
        }
        else
        {
            await NodeCommands.MarkAsync(session, name, true, "cordoned" + _dryRun.Suffix(arguments), _dryRun.Query(arguments),
                cancellationToken);
        }

        var pods = await PodsAsync(session, name, cancellationToken);
        var leaving = pods.Where(p => p.ControllerRef?.Kind != "DaemonSet").ToList();
        RequireAllowed(arguments, name, pods, leaving);
        await WarnAsync(pods, leaving);
        if (_dryRun.IsClient(arguments))
        {
            foreach (var pod in leaving) await Console.Out.WriteLineAsync($"evicting pod {pod.Key} (dry run)");
            await Console.Out.WriteLineAsync($"node/{name} drained (dry run)");
            return 0;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (ShortDuration.Parse(arguments.GetValue(_timeout)!) is { Ticks: > 0 } span) limit.CancelAfter(span);
        try
        {
            await Task.WhenAll(leaving.Select(p => EvictAsync(session, p, arguments, limit.Token)));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Failed(name, "global timeout reached: " + arguments.GetValue(_timeout));
        }

        await Console.Out.WriteLineAsync($"node/{name} drained{_dryRun.Suffix(arguments)}");
        return 0;
    }

    /// <summary>The pods of the node, except mirror pods. Those that name a DaemonSet that does not exist have no controller.</summary>
    private static async Task<List<Pod>> PodsAsync(ApiSession session, string node, CancellationToken cancellationToken)
    {
        var list = await session.GetAsync<PodList>($"{ApiPath.Of<Pod>()}?fieldSelector=spec.nodeName={Uri.EscapeDataString(node)}",
            cancellationToken);
        List<Pod> pods = [];
        foreach (var pod in list.Items.Where(p => !p.Annotations.ContainsKey(MirrorPod.Annotation)))
        {
            var isOrphan = pod.ControllerRef is { Kind: "DaemonSet" } owner && (NameRules.Dns1123Subdomain(owner.Name ?? "") is not null
                || await IsMissingAsync(session, ApiPath.Of<DaemonSet>(pod.Namespace, owner.Name), cancellationToken));
            pods.Add(isOrphan ? pod with { Metadata = pod.Metadata! with { OwnerReferences = null } } : pod);
        }

        return pods;
    }

    /// <summary>A node that drains itself may not read DaemonSets.</summary>
    private static async Task<bool> IsMissingAsync(ApiSession session, string daemonSet, CancellationToken cancellationToken)
    {
        try
        {
            return await TryGetAsync<DaemonSet>(session, daemonSet, cancellationToken) is null;
        }
        catch (StatusException e) when (e.IsForbidden)
        {
            return false;
        }
    }

    private static bool IsFinished(Pod pod) => pod.IsTerminal;

    private void RequireAllowed(ParseResult arguments, string name, List<Pod> pods, List<Pod> leaving)
    {
        List<string> problems = [];
        var daemons = pods.Except(leaving).ToList();
        if (daemons.Count > 0 && !arguments.GetValue(_ignoreDaemonSets))
            problems.Add("cannot delete DaemonSet-managed Pods (use --ignore-daemonsets to ignore): "
                + string.Join(", ", daemons.Select(p => p.Key)));
        var local = leaving.Where(p => !IsFinished(p) && p.Spec?.Volumes?.Any(v => v.EmptyDir is not null) == true).ToList();
        if (local.Count > 0 && !arguments.GetValue(_deleteEmptyDir))
            problems.Add("cannot delete Pods with local storage (use --delete-emptydir-data to override): "
                + string.Join(", ", local.Select(p => p.Key)));
        var bare = leaving.Where(p => !IsFinished(p) && p.ControllerRef is null).ToList();
        if (bare.Count > 0 && !arguments.GetValue(_force))
            problems.Add("cannot delete Pods that declare no controller (use --force to override): "
                + string.Join(", ", bare.Select(p => p.Key)));
        if (problems.Count > 0) throw Failed(name, problems.Count == 1 ? problems[0] : $"[{string.Join(", ", problems)}]");
    }

    private static CommandLineException Failed(string node, string reason) =>
        new($"error: unable to drain node \"{node}\" due to error: {reason}, continuing command...\nThere are pending nodes to be drained:\n {node}\n{reason}");

    private static async Task WarnAsync(List<Pod> pods, List<Pod> leaving)
    {
        List<string> warnings = [];
        var bare = leaving.Where(p => !IsFinished(p) && p.ControllerRef is null).ToList();
        var daemons = pods.Except(leaving).ToList();
        if (bare.Count > 0) warnings.Add("deleting Pods that declare no controller: " + string.Join(", ", bare.Select(p => p.Key)));
        if (daemons.Count > 0) warnings.Add("ignoring DaemonSet-managed Pods: " + string.Join(", ", daemons.Select(p => p.Key)));
        if (warnings.Count > 0) await Console.Error.WriteLineAsync("Warning: " + string.Join("; ", warnings));
    }

    private async Task EvictAsync(ApiSession session, Pod pod, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (ns, name) = (pod.Namespace, pod.Name);
        var path = ApiPath.Of<Pod>(ns, name);
        await Console.Out.WriteLineAsync($"evicting pod {ns}/{name}{_dryRun.Suffix(arguments)}");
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
                    $"error when evicting pods/\"{name}\" -n \"{ns}\" (will retry after {Retry.TotalSeconds:0}s): {e.Status.Message}");
                await Task.Delay(Retry, time, cancellationToken);
            }
        }

        if (_dryRun.IsServer(arguments)) return;
        // A node that drains itself may list only its own pods, and gets no answer about one that is gone.
        var selector = Uri.EscapeDataString($"spec.nodeName={pod.Spec?.NodeName},metadata.name={name}");
        while (await TryGetAsync<PodList>(session, $"{ApiPath.Of<Pod>(ns)}?fieldSelector={selector}", cancellationToken) is { } list
            && list.Items.Any(left => left.Uid == pod.Uid))
            await Task.Delay(TimeSpan.FromMilliseconds(300), time, cancellationToken);
        await Console.Out.WriteLineAsync($"pod/{name} evicted");
    }

    /// <summary>Requests the eviction of a pod, or with <c>--disable-eviction</c> its deletion.</summary>
    private Task SendAsync(ApiSession session, Pod pod, string path, ParseResult arguments, CancellationToken cancellationToken)
    {
        var options = new JsonObject();
        if (arguments.GetValue(_grace) is >= 0 and var seconds) options["gracePeriodSeconds"] = seconds;
        if (_dryRun.IsServer(arguments)) options["dryRun"] = new JsonArray("All");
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
