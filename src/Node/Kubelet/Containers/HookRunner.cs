using MiniKube.Machinery.Api;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Runs lifecycle hooks.</summary>
public sealed class HookRunner(Probers probers, TimeProvider time)
{
    private const string UserAgent = $"kube-lifecycle/{KubernetesVersion.Release}";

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
        if (hook.TcpSocket is { } tcp) return InvalidHandler(tcp);
        if (hook.Sleep is { } sleep)
            await Task.Delay(TimeArithmetic.WaitOfSeconds(Math.Min(sleep.Seconds, (long)timeout.TotalSeconds)), time, cancellationToken);
        return null;
    }

    /// <summary>The API accepts a <c>tcpSocket</c> hook, but Kubernetes cannot run one. The text is how Go prints the handler.</summary>
    private static string InvalidHandler(TCPSocketAction tcp)
    {
        var port = tcp.Port.Text is null ? $"0 {tcp.Port} " : $"1 0 {tcp.Port}";
        return "Cannot run handler: invalid handler: &LifecycleHandler{Exec:nil,HTTPGet:nil,"
            + $"TCPSocket:&TCPSocketAction{{Port:{{{port}}},Host:{tcp.Host},}},Sleep:nil,}}";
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
