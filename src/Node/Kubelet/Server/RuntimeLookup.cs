using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Asks the runtime for the one container or sandbox that a request needs. Users can send hundreds of requests at once, so the
/// lookups of a namespace take turns. A pod gets only one turn at a time, so that it cannot block the others if its calls hang.
/// Thread-safe.</summary>
public sealed class RuntimeLookup(IContainerRuntime runtime)
{
    private const int TurnsPerNamespace = 4;
    private readonly KeyedLocks _pods = new();
    private readonly KeyedLocks _namespaces = new(TurnsPerNamespace);

    /// <param name="previous">Whether to find the previous, terminated instance of the container instead of the current one.</param>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public Task<Cri.ContainerStatus?> FindContainerAsync(string ns, string podUid, string name, bool previous,
        CancellationToken cancellationToken) => InTurnAsync(ns, podUid, async () =>
        {
            var runs = (await runtime.ListContainersAsync(podUid, cancellationToken)).Where(c => c.Metadata?.Name == name);
            foreach (var run in previous ? runs.Skip(1).Where(c => c.State == Cri.ContainerState.ContainerExited) : runs)
            {
                if (await runtime.ContainerStatusAsync(run.Id, cancellationToken) is { } status) return status;
            }
            return null;
        }, cancellationToken);

    /// <returns>The newest sandbox, and the file of its network namespace if that is known and not the node's. Null unless it is ready.
    /// </returns>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public Task<(SandboxRecord Sandbox, string? Network)?> FindSandboxAsync(string ns, string podUid,
        CancellationToken cancellationToken) => InTurnAsync<(SandboxRecord, string?)?>(ns, podUid, async () =>
        {
            if (await runtime.ListPodSandboxesAsync(podUid, cancellationToken) is not [var newest, ..]) return null;
            var status = await runtime.PodSandboxStatusAsync(newest.Id, cancellationToken);
            if (status is null || RuntimeStateReader.Sandbox(status) is not { Ready: true } sandbox) return null;
            return (sandbox, sandbox.HostNetwork ? null : await runtime.NetworkNamespaceAsync(sandbox.Id, cancellationToken));
        }, cancellationToken);

    private async Task<T> InTurnAsync<T>(string ns, string podUid, Func<Task<T>> find, CancellationToken cancellationToken)
    {
        using var ofPod = await _pods.EnterAsync(podUid, cancellationToken);
        using var ofNamespace = await _namespaces.EnterAsync(ns, cancellationToken);
        return await find();
    }
}
