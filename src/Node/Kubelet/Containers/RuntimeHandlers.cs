using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Types.Nodes;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Finds the configuration of the container runtime that a pod's runtime class names. What was read last is used while the API
/// server is away, since a class cannot change its handler. Safe for concurrent use.</summary>
public sealed class RuntimeHandlers(IStorageObjects objects)
{
    private readonly ConcurrentDictionary<string, string> _known = new(StringComparer.Ordinal);

    /// <returns>Empty for the default.</returns>
    /// <exception cref="ContainerConfigException">There is no such class, or it cannot be read.</exception>
    public async Task<string> FindAsync(string? runtimeClass, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(runtimeClass)) return "";
        try
        {
            var found = await objects.FindAsync<RuntimeClass>(null, runtimeClass, cancellationToken)
                ?? throw new ContainerConfigException($"runtimeclass.node.k8s.io \"{runtimeClass}\" not found");
            return _known[runtimeClass] = found.Handler;
        }
        catch (ObjectUnavailableException e)
        {
            return _known.TryGetValue(runtimeClass, out var handler) ? handler : throw new ContainerConfigException(e.Message);
        }
    }
}
