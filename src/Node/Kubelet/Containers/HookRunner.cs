using MiniKube.Machinery.Api;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Runs lifecycle hooks.</summary>
public sealed class HookRunner(Probers probers, TimeProvider time)
{
    private const string UserAgent = "kube-lifecycle/1.36";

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
        if (hook.Exec is { } exec) return await ExecAsync(target, exec.Command ?? [], timeout, cancellationToken);
        if (hook.HttpGet is { } http) return await GetAsync(target, http, timeout, cancellationToken);
        if (hook.TcpSocket is { } tcp)
        {
            // Unlike Kubernetes, which fails such a hook. Pods of earlier releases rely on it.
            var outcome = await new TcpProber().ProbeAsync(target, new Probe { TcpSocket = tcp }, timeout, cancellationToken);
            return outcome.Verdict == ProbeVerdict.Success ? null : outcome.Output;
        }

        if (hook.Sleep is { } sleep)
            await Task.Delay(TimeArithmetic.WaitOfSeconds(Math.Min(sleep.Seconds, (long)timeout.TotalSeconds)), time, cancellationToken);
        return null;
    }

    private async Task<string?> ExecAsync(ProbeTarget target, IReadOnlyList<string> command, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var outcome = await probers.Exec.RunAsync(target.Pod, target.ContainerId, command, timeout, cancellationToken);
        if (outcome.Verdict == ProbeVerdict.Success) return null;
        var (error, output) = outcome.ExitError is { } exit ? (exit, outcome.Output) : (outcome.Output, "");
        return $"Exec lifecycle hook ([{string.Join(' ', command)}]) {Where(target)} failed - "
            + $"error: {error}, message: {GoText.Quote(output)}";
    }

    private async Task<string?> GetAsync(ProbeTarget target, HTTPGetAction action, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var outcome = await probers.Http.SendAsync(target, action, UserAgent, timeout, cancellationToken);
        if (IsDelivered(outcome)) return null;
        var left = timeout - time.GetElapsedTime(began);
        if (outcome.IsPlainHttp && left > TimeSpan.Zero && await TryWithoutTlsAsync(target, action, left, cancellationToken)) return null;
        return $"HTTP lifecycle hook ({action.Path}) {Where(target)} failed - error: {outcome.Output}";
    }

    private async Task<bool> TryWithoutTlsAsync(ProbeTarget target, HTTPGetAction action, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var headers = action.HttpHeaders?.Where(h => !h.Name.Equals("Authorization", StringComparison.OrdinalIgnoreCase)).ToArray();
        var plain = action with { Scheme = "HTTP", HttpHeaders = headers };
        return IsDelivered(await probers.Http.SendAsync(target, plain, UserAgent, timeout, cancellationToken));
    }

    // The status of the response does not matter.
    private static bool IsDelivered(ProbeOutcome outcome) => outcome.Verdict == ProbeVerdict.Success || outcome.HasResponse;

    private static string Where(ProbeTarget target) =>
        $"for Container \"{target.Container.Name}\" in Pod \"{target.Pod.Name}_{target.Pod.Namespace}({target.Pod.Uid})\"";
}
