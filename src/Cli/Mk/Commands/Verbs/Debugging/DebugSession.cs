using System.Net.WebSockets;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Commands.Verbs.Debugging;

/// <summary>The session with a debug container. Unlike that of <c>mk run</c>, it waits only for its own container, because the pod that
/// is being debugged may never be ready.</summary>
internal sealed class DebugSession(ApiSession session, DebugRequest request, Pod pod, string container)
{
    /// <summary>Attaches to the container, or prints its log if it has already ended.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if ((await StartedAsync(cancellationToken)).Terminated is null && await TryAttachAsync(cancellationToken)) return;
        using var log = await session.StreamAsync(PathOf("log"), "*/*", cancellationToken);
        await StandardOutput.CopyAsync(log.Body, cancellationToken);
    }

    private async Task<ContainerState> StartedAsync(CancellationToken cancellationToken)
    {
        var pods = session.Client.Resource<Pod>();
        var byName = new ListOptions { FieldSelector = FieldSelector.Equal("metadata.name", pod.Name).ToString() };
        while (true)
        {
            if (StateIn(await pods.GetAsync(pod.Namespace, pod.Name, cancellationToken)) is { Waiting: null } started) return started;
            // A watch without a version begins with the current state.
            await foreach (var change in pods.WatchAsync(pod.Namespace, byName, cancellationToken))
            {
                if (change.Type == WatchEventType.Deleted) break;
                var state = StateIn(change.Object);
                if (state is { Waiting: null }) return state;
                if (state?.Waiting?.Message is [_, ..] message && !request.IsQuiet)
                    await Console.Error.WriteLineAsync($"Warning: container {container}: {message}", CancellationToken.None);
            }
        }
    }

    /// <returns>Null until the kubelet has reported a state.</returns>
    private ContainerState? StateIn(Pod current) =>
        new[] { current.Status?.InitContainerStatuses, current.Status?.ContainerStatuses, current.Status?.EphemeralContainerStatuses }
            .SelectMany(statuses => statuses ?? []).Where(status => status.Name == container).Select(status => status.State)
            .FirstOrDefault(state => state is not { Waiting: null, Running: null, Terminated: null });

    private async Task<bool> TryAttachAsync(CancellationToken cancellationToken)
    {
        var isTerminal = request.HasTerminal && !Console.IsInputRedirected;
        if (!request.IsQuiet)
        {
            if (request.HasTerminal && !isTerminal)
                await Console.Error.WriteLineAsync("Unable to use a TTY - input is not a terminal or the right kind of file",
                    CancellationToken.None);
            await Console.Error.WriteLineAsync("All commands and output from this session will be recorded in container logs, including "
                + "credentials and sensitive information passed through the command prompt.", CancellationToken.None);
            await Console.Error.WriteLineAsync("If you don't see a command prompt, try pressing enter.", CancellationToken.None);
        }

        try
        {
            var path = $"{PathOf("attach")}&stdout=true&{(isTerminal ? "tty" : "stderr")}=true{(request.HasInput ? "&stdin=true" : "")}";
            using var raw = isTerminal ? RawTerminal.Enter() : null;
            await RemoteCommand.RunAsync(session, path, request.HasInput, isTerminal, raw, cancellationToken);
        }
        catch (Exception e) when (e is StatusException or CommandException or WebSocketException)
        {
            await Console.Error.WriteLineAsync($"warning: couldn't attach to pod/{pod.Name}, falling back to streaming logs: {e.Message}",
                CancellationToken.None);
            return false;
        }

        if (isTerminal && !request.IsQuiet) await Console.Out.WriteLineAsync(Farewell(), CancellationToken.None);
        return true;
    }

    private string Farewell()
    {
        var again = $"'mk attach {pod.Name} -c {container} -n {pod.Namespace} -i -t'";
        return pod.Spec!.Containers.Concat(pod.Spec.InitContainers ?? []).Any(c => c.Name == container)
            ? $"Session ended, resume using {again} command"
            : $"Session ended, the ephemeral container will not be restarted but may be reattached using {again} if it is still running";
    }

    private string PathOf(string subresource) =>
        $"{ApiPath.Of<Pod>(pod.Namespace, pod.Name, subresource)}?container={Uri.EscapeDataString(container)}";
}
