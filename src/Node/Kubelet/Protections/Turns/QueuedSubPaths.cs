using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Protections;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Mounts the subPaths of a container in a turn of the <see cref="StartQueue"/>, under a <see cref="SubPathMonitor"/>.</summary>
public sealed class QueuedSubPaths(SubPathMonitor monitor, StartQueue queue) : ISubPathMounter
{
    public async Task<SubPathMounts> BeginAsync(Pod pod, Container container, CancellationToken cancellationToken) =>
        monitor.Begin(pod, container.Name, await queue.EnterSubPathsAsync(pod, container, cancellationToken));
}
