using System.CommandLine;
using System.CommandLine.Parsing;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>
/// <c>mk logs</c>: prints the log of a process if the local cluster has one of that name, else of a pod. <c>pod/NAME</c> is always a pod.
/// </summary>
public sealed class LogsCommand(TimeProvider time)
{
    private const int TailOfMany = 10;

    private readonly Argument<string[]> _words = Words.Argument("NAME", "POD [CONTAINER], TYPE/NAME, or a process that `mk status` lists");
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "stream the logs" };
    private readonly Option<bool> _previous = new("--previous", "-p")
    {
        Description = "print the logs of the previous instance of the container",
    };
    private readonly Option<string?> _container = new("--container", "-c") { Description = "container name" };
    private readonly Option<bool> _allContainers = new("--all-containers") { Description = "get the logs of all containers in the pod" };
    private readonly Option<bool> _prefix =
        new("--prefix") { Description = "prefix each log line with the names of the pod and container" };
    private readonly Option<int?> _tail = new("--tail") { Description = "lines of recent log file to display (-1 shows all)" };
    private readonly Option<string?> _since =
        new("--since") { Description = "only return logs newer than a relative duration, such as 5m (only for pods)" };
    private readonly Option<string?> _sinceTime =
        new("--since-time") { Description = "only return logs after a specific date (RFC 3339; only for pods)" };
    private readonly Option<long?> _limitBytes = new("--limit-bytes") { Description = "maximum bytes of logs to return" };
    private readonly Option<bool> _timestamps = new("--timestamps") { Description = "include timestamps on each line" };
    private readonly Option<string?> _selector = new("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
    private readonly Option<string?> _state = StateOption.Create();
    private readonly TimeProvider _time = time;

    public static Command Build(TimeProvider time)
    {
        var logs = new LogsCommand(time);
        var command = new Command("logs", "Print the logs of a container in a pod, or of a process of the local cluster")
        {
            logs._words, logs._follow, logs._previous, logs._container, logs._allContainers, logs._prefix, logs._tail, logs._since,
            logs._sinceTime, logs._limitBytes, logs._timestamps, logs._selector, logs._state,
        };
        command.WorksEverywhere();
        new Connection().Verb(command, logs.PodAsync);
        var pods = command.Action!;
        command.SetAction(async (arguments, cancellation) =>
        {
            if (logs.ProcessLog(arguments) is not { } file)
                return await ((System.CommandLine.Invocation.AsynchronousCommandLineAction)pods).InvokeAsync(arguments, cancellation);
            logs.RequireOptionsOfProcesses(arguments);
            await LogTail.CopyAsync(file, arguments.GetValue(logs._tail) is >= 0 and var lines ? lines : null,
                arguments.GetValue(logs._follow), Console.Out, logs._time, cancellation);
            return 0;
        });
        return command;
    }

    /// <exception cref="CommandException">An option applies to pods only.</exception>
    private void RequireOptionsOfProcesses(ParseResult arguments)
    {
        Option[] ofPods = [_previous, _container, _allContainers, _prefix, _since, _sinceTime, _limitBytes, _timestamps, _selector];
        if (Array.Find(ofPods, o => arguments.GetResult(o) is { Implicit: false }) is { } option)
            throw new CommandException($"{option.Name} does not apply to the log of a process");
    }

    private string? Labels(ParseResult arguments) => arguments.GetValue(_selector)?.Trim() is { Length: > 0 } labels ? labels : null;

    private string? ProcessLog(ParseResult arguments)
    {
        if (arguments.GetValue(_words) is not [var name] || OpenCluster(arguments) is not { } cluster) return null;
        if (cluster.Processes.FirstOrDefault(p => p.Name == name) is { } process) return process.Spec.LogFile;
        // A pod can be called "proxy", too. With a namespace, or as pod/proxy, the name is that of the pod.
        return arguments.GetResult("--namespace") is OptionResult { Implicit: false } ? null
            : cluster.Kind.Targets().FindLogByShortName(cluster, name);
    }

    private LocalCluster? OpenCluster(ParseResult arguments)
    {
        var paths = ClusterPaths.From(arguments.GetValue(_state));
        // For users who cannot read the state of the local cluster, the argument always names a pod.
        using var spec = RegularFiles.OpenRead(paths.SpecFile);
        return spec is not null ? arguments.Kinds.Open(paths, _time) : null;
    }

    private async Task<int> PodAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var streams =
            (await PodsAsync(session, arguments, cancellationToken))
                .SelectMany(p => Containers(p, arguments).Select(c => (Pod: p, Container: c)))
                .ToList();
        using var turn = new SemaphoreSlim(1);
        await session.FollowAsync(async limit =>
        {
            var copies = streams.Select(s => (Func<Task>)(() => CopyAsync(session, s.Pod, s.Container, arguments, turn, limit)));
            if (arguments.GetValue(_follow)) await Task.WhenAll(copies.Select(c => c()));
            else foreach (var copy in copies) await copy();
        }, cancellationToken);
        return 0;
    }

    private async Task CopyAsync(ApiSession session, Pod pod, string chosen, ParseResult arguments, SemaphoreSlim turn,
        CancellationToken cancellationToken)
    {
        using var stream = await session.StreamAsync(Path(session, pod.Name, chosen, arguments), "*/*", cancellationToken);
        var (many, named) = (arguments.GetValue(_follow)
            && (Labels(arguments) is not null || arguments.GetValue(_allContainers)), arguments.GetValue(_prefix));
        if (!many && !named)
        {
            await StandardOutput.CopyAsync(stream.Body, cancellationToken);
            return;
        }

        // Several logs share one output, so each line is written as a whole.
        using var lines = new StreamReader(stream.Body);
        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            var bytes = System.Text.Encoding.UTF8.GetBytes($"{(named ? $"[pod/{pod.Name}/{chosen}] " : "")}{line}\n");
            await turn.WaitAsync(cancellationToken);
            try
            {
                await StandardOutput.WriteAsync(bytes, cancellationToken);
            }
            finally
            {
                turn.Release();
            }
        }
    }

    private async Task<IReadOnlyList<Pod>> PodsAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (Labels(arguments) is { } labels)
        {
            if (arguments.GetValue(_words) is { Length: > 0 }) throw new CommandException("only a selector (-l) or a POD name is allowed");
            var list = await session.GetAsync<PodList>(
                $"{ApiPath.Of<Pod>(session.Namespace)}?labelSelector={Uri.EscapeDataString(labels)}", cancellationToken);
            if (list.Items.Count == 0) await Console.Error.WriteLineAsync($"No resources found in {session.Namespace} namespace.",
                CancellationToken.None);
            return list.Items;
        }

        if (arguments.GetValue(_words) is not [var name, ..])
            throw Words.Mistake(arguments,
                "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is a required argument for the logs command");
        try
        {
            return [await PodFinder.FindAsync(session, name, cancellationToken, tellChoice: true)];
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            var processes = OpenCluster(arguments)?.Processes ?? [];
            var hint = processes.FirstOrDefault(p => p.Name.StartsWith(name, StringComparison.Ordinal)) is { } process
                ? $"\nFor the log of a process, name exactly one that `mk status` lists, such as {process.Name}."
                : "";
            throw new CommandException($"error from server (NotFound): {e.Status.Message} in namespace \"{session.Namespace}\"{hint}");
        }
    }

    private List<string> Containers(Pod pod, ParseResult arguments)
    {
        List<string> all =
        [
            .. (pod.Spec?.InitContainers ?? []).Select(c => c.Name),
            .. (pod.Spec?.Containers ?? []).Select(c => c.Name),
            .. (pod.Spec?.EphemeralContainers ?? []).Select(c => c.Name),
        ];
        if (arguments.GetValue(_allContainers)) return all;
        var named = arguments.GetValue(_container) ?? (arguments.GetValue(_words) is [_, var second] ? second : null);
        return [PodFinder.Container(pod, named)];
    }

    private string Path(ApiSession session, string pod, string chosen, ParseResult arguments)
    {
        List<string> query = [$"container={Uri.EscapeDataString(chosen)}"];
        if (arguments.GetValue(_follow)) query.Add("follow=true");
        if (arguments.GetValue(_previous)) query.Add("previous=true");
        if (arguments.GetValue(_timestamps)) query.Add("timestamps=true");
        if ((arguments.GetValue(_tail) ?? (Labels(arguments) is null ? -1 : TailOfMany)) is >= 0 and var lines)
            query.Add($"tailLines={lines}");
        if (arguments.GetValue(_since) is { } span) query.Add($"sinceSeconds={(long)Math.Ceiling(ShortDuration.Parse(span).TotalSeconds)}");
        if (arguments.GetValue(_sinceTime) is { } moment) query.Add($"sinceTime={Uri.EscapeDataString(moment)}");
        if (arguments.GetValue(_limitBytes) is { } bytes) query.Add($"limitBytes={bytes}");
        return $"{ApiPath.Of<Pod>(session.Namespace, pod, "log")}?{string.Join('&', query)}";
    }
}
