using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Makes the lookups of a namespace take turns, because users can send hundreds of requests at once. A pod gets only one turn at
/// a time, so that it cannot block the others if its calls hang. Thread-safe.</summary>
public sealed class LookupTurns(IRuntimeLookup inner) : IRuntimeLookup
{
    public static readonly Limit Lookups = new("runtime-lookups", 4, "lookups")
    {
        IsForTenants = true,
        Rule = "The requests for logs, exec, attach and port-forward of one namespace for which a kubelet looks up the container at the "
            + "same time; one for each pod. The others wait.",
        InKubernetes = "No limit.",
    };

    private readonly KeyedLocks _pods = new();
    private readonly KeyedConcurrency _namespaces = new(Lookups);

    public Task<Cri.ContainerStatus?> FindContainerAsync(string ns, string podUid, string name, bool previous,
        CancellationToken cancellationToken) =>
        InTurnAsync(ns, podUid, () => inner.FindContainerAsync(ns, podUid, name, previous, cancellationToken), cancellationToken);

    public Task<(SandboxRecord Sandbox, string? Network)?> FindSandboxAsync(string ns, string podUid,
        CancellationToken cancellationToken) =>
        InTurnAsync(ns, podUid, () => inner.FindSandboxAsync(ns, podUid, cancellationToken), cancellationToken);

    private async Task<T> InTurnAsync<T>(string ns, string podUid, Func<Task<T>> find, CancellationToken cancellationToken)
    {
        using var ofPod = await _pods.EnterAsync(podUid, cancellationToken);
        using var ofNamespace = await _namespaces.EnterAsync(ns, cancellationToken);
        return await find();
    }
}
