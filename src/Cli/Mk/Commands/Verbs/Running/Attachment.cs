using System.Net.WebSockets;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Commands.Verbs.Running;

/// <summary>The session of <c>mk run</c> with the first container of the pod that it has created.</summary>
/// <param name="timeout">For each wait: until the pod is ready, and from the end of the session until the pod has ended.</param>
internal sealed class Attachment(ApiSession session, Pod pod, TimeSpan timeout, TimeProvider time)
{
    private long _printedLogBytes;

    public bool HasInput { get; init; }

    public bool IsQuiet { get; init; }

    private Container First => pod.Spec!.Containers[0];

    /// <summary>Prints what the container has written so far, and attaches to it if it still runs.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var started = await WaitAsync(p => p.IsTerminal || (p.Phase == PodPhase.Running && p.IsReady), cancellationToken);
        try
        {
            await PrintLogAsync(cancellationToken);
        }
        catch (StatusException e) when (!started.IsTerminal)
        {
            await Console.Error.WriteLineAsync($"warning: couldn't fetch pre-attach logs: {e.Message}", CancellationToken.None);
        }

        if (started.IsTerminal) return;
        try
        {
            await AttachAsync(cancellationToken);
        }
        catch (Exception e) when (e is StatusException or CommandException or WebSocketException)
        {
            await Console.Error.WriteLineAsync($"warning: couldn't attach to pod/{pod.Name}, falling back to streaming logs: {e.Message}",
                CancellationToken.None);
            await PrintLogAsync(cancellationToken);
        }
    }

    /// <summary>Waits until the pod has ended, unless it is restarted forever.</summary>
    public async Task<int> ExitCodeAsync(CancellationToken cancellationToken)
    {
        if (pod.Spec!.RestartPolicy is not ("Never" or "OnFailure")) return 0;
        var ended = await WaitAsync(p => p.IsTerminal, cancellationToken);
        if (ended.Phase == PodPhase.Succeeded) return 0;
        if (ended.Status?.ContainerStatuses?.FirstOrDefault(c => c.Name == First.Name)?.State?.Terminated
            is not { ExitCode: not 0 } end)
            throw new CommandException($"pod {pod.Key} failed with unknown exit code");
        await Console.Error.WriteLineAsync($"pod {pod.Key} terminated ({end.Reason})\n{end.Message}".TrimEnd(), CancellationToken.None);
        return end.ExitCode;
    }

    private async Task AttachAsync(CancellationToken cancellationToken)
    {
        var wantsTerminal = HasInput && First.Tty == true;
        var isTerminal = wantsTerminal && !Console.IsInputRedirected;
        if (!IsQuiet)
        {
            if (wantsTerminal && !isTerminal)
                await Console.Error.WriteLineAsync("Unable to use a TTY - input is not a terminal or the right kind of file",
                    CancellationToken.None);
            await Console.Error.WriteLineAsync("All commands and output from this session will be recorded in container logs, including "
                + "credentials and sensitive information passed through the command prompt.", CancellationToken.None);
            await Console.Error.WriteLineAsync("If you don't see a command prompt, try pressing enter.", CancellationToken.None);
        }

        var path = $"{PathOf("attach")}&stdout=true&{(isTerminal ? "tty" : "stderr")}=true{(HasInput ? "&stdin=true" : "")}";
        using var raw = isTerminal ? RawTerminal.Enter() : null;
        await RemoteCommand.RunAsync(session, path, HasInput, isTerminal, raw, cancellationToken);
    }

    /// <summary>Skips what an earlier call has printed.</summary>
    private async Task PrintLogAsync(CancellationToken cancellationToken)
    {
        using var log = await session.StreamAsync(PathOf("log"), "*/*", cancellationToken);
        var buffer = new byte[64 * 1024];
        long position = 0;
        while (await log.Body.ReadAsync(buffer, cancellationToken) is var length and > 0)
        {
            var known = (int)Math.Clamp(_printedLogBytes - position, 0, length);
            await StandardOutput.WriteAsync(buffer.AsMemory(known..length), cancellationToken);
            position += length;
            _printedLogBytes = Math.Max(_printedLogBytes, position);
        }
    }

    private string PathOf(string subresource) =>
        $"{ApiPath.Of<Pod>(pod.Namespace, pod.Name, subresource)}?container={Uri.EscapeDataString(First.Name)}";

    private async Task<Pod> WaitAsync(Func<Pod, bool> isReached, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromDays(Math.Min(timeout.TotalDays, 40)), time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        var pods = session.Client.Resource<Pod>();
        var byName = new ListOptions { FieldSelector = $"metadata.name={pod.Name}" };
        var last = pod;
        try
        {
            while (!isReached(last = await pods.GetAsync(pod.Namespace, pod.Name, limit.Token)))
            {
                // A watch without a version begins with the current state.
                await foreach (var change in pods.WatchAsync(pod.Namespace, byName, limit.Token))
                {
                    if (change.Type == WatchEventType.Deleted) break;
                    if (isReached(last = change.Object)) return last;
                }
            }

            return last;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var reason = last.Status?.ContainerStatuses?.Select(c => c.State?.Waiting?.Reason).FirstOrDefault(r => r is not null);
            throw new CommandException($"timed out waiting for the condition: pod {pod.Name} is {reason ?? last.Phase}");
        }
    }
}
