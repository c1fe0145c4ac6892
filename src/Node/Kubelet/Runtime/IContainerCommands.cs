namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>Runs the commands of probes and hooks.</summary>
public interface IContainerCommands
{
    /// <summary>Output beyond this many bytes may be discarded.</summary>
    const int MaxOutput = 10 * 1024;

    /// <exception cref="TimeoutException">The command did not end in time, and was killed.</exception>
    /// <exception cref="RuntimeException">It could not be run.</exception>
    Task<Cri.ExecSyncResponse> RunAsync(Pod pod, string containerId, IReadOnlyList<string> command, TimeSpan timeout,
        CancellationToken cancellationToken);
}
