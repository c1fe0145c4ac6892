using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Finds the one container or sandbox that a request needs.</summary>
public interface IRuntimeLookup
{
    /// <param name="previous">Whether to find the previous, terminated instance of the container instead of the current one.</param>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    Task<Cri.ContainerStatus?> FindContainerAsync(string ns, string podUid, string name, bool previous,
        CancellationToken cancellationToken);

    /// <returns>The newest sandbox, and the file of its network namespace if that is known and not the node's. Null unless it is ready.
    /// </returns>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    Task<(SandboxRecord Sandbox, string? Network)?> FindSandboxAsync(string ns, string podUid, CancellationToken cancellationToken);
}

/// <summary>Asks the runtime. Thread-safe.</summary>
public sealed class RuntimeLookup(IContainerRuntime runtime) : IRuntimeLookup
{
    public async Task<Cri.ContainerStatus?> FindContainerAsync(string ns, string podUid, string name, bool previous,
        CancellationToken cancellationToken)
    {
        var runs = (await runtime.ListContainersAsync(podUid, cancellationToken)).Where(c => c.Metadata?.Name == name);
        foreach (var run in previous ? runs.Skip(1).Where(c => c.State == Cri.ContainerState.ContainerExited) : runs)
        {
            if (await runtime.ContainerStatusAsync(run.Id, cancellationToken) is { } status) return status;
        }

        return null;
    }

    public async Task<(SandboxRecord Sandbox, string? Network)?> FindSandboxAsync(string ns, string podUid,
        CancellationToken cancellationToken)
    {
        if (await runtime.ListPodSandboxesAsync(podUid, cancellationToken) is not [var newest, ..]) return null;
        var status = await runtime.PodSandboxStatusAsync(newest.Id, cancellationToken);
        if (status is null || RuntimeStateReader.Sandbox(status) is not { Ready: true } sandbox) return null;
        return (sandbox, sandbox.HostNetwork ? null : await runtime.NetworkNamespaceAsync(sandbox.Id, cancellationToken));
    }
}
