using MiniKube.Machinery.Api.Meta;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Runs lifecycle hooks.</summary>
public sealed class HookRunner(Probers probers, TimeProvider time)
{
    /// <returns>
    /// Null when the hook went well, else what went wrong, whatever that was: a hook never keeps its container from ending.
    /// </returns>
    public async Task<string?> RunAsync(Pod pod, Container container, string containerId, LifecycleHandler hook, string podAddress,
        TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync(new ProbeTarget(pod, container, containerId, podAddress), hook, timeout, cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            return e.Message;
        }
    }

    private async Task<string?> RunAsync(ProbeTarget target, LifecycleHandler hook, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (hook.Exec is { } exec)
        {
            var outcome = await probers.Exec.RunAsync(target.Pod, target.ContainerId, exec.Command ?? [], timeout, cancellationToken);
            return outcome.Verdict == ProbeVerdict.Success
                ? null
                : $"command '{string.Join(' ', exec.Command ?? [])}' failed: {outcome.Output}";
        }
        if (hook.HttpGet is { } http) return Failure(await probers.Http.SendAsync(target, http, timeout, cancellationToken));
        if (hook.TcpSocket is { } tcp) return Failure(await TcpProber.ConnectAsync(target, tcp, timeout, cancellationToken));
        if (hook.Sleep is { } sleep)
            await Task.Delay(TimeArithmetic.WaitOfSeconds(Math.Min(sleep.Seconds, (long)timeout.TotalSeconds)), time, cancellationToken);
        return null;
    }

    // An HTTP hook only has to be delivered. Its status does not matter.
    private static string? Failure(ProbeOutcome outcome) =>
        outcome.Verdict == ProbeVerdict.Success || outcome.IsErrorStatus ? null : outcome.Output;
}
