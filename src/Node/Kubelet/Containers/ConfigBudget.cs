using Google.Protobuf;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Limits the size of container configurations. The runtime keeps several copies of each in memory, even after the pod has
/// terminated. Configurations from before the kubelet last started are not counted. Thread-safe.</summary>
public sealed class ConfigBudget
{
    private const long Guaranteed = 512 * 1024;
    private const long PerPod = 8 * 1024 * 1024;
    private const int NodeMemoryDivisor = 512;

    /// <summary>The fixed overhead of each sandbox and container of a terminated pod.</summary>
    private const long RecordBytes = 8 * 1024;

    private readonly Lock _gate = new();
    private readonly List<(string Uid, string Namespace, long Bytes, Action Remove)> _ended = [];
    private readonly long _perNamespace;
    private readonly PodBudget _running;

    public ConfigBudget(long nodeMemoryBytes)
    {
        _perNamespace = Math.Max(4 * PerPod, nodeMemoryBytes / NodeMemoryDivisor);
        _running = new PodBudget("the configuration of the pod's containers (environments, arguments and mounts)", Guaranteed, PerPod,
            _perNamespace);
    }

    /// <exception cref="ContainerConfigException">The container would exceed the limit of the pod or its namespace.</exception>
    public void Reserve(Pod pod, Cri.ContainerConfig config)
    {
        if (_running.Reserve(pod, config.Metadata.Name, SizeOf(config)) is { } problem) throw new ContainerConfigException(problem);
    }

    /// <summary>Terminated pods have a separate limit, so they never block new pods. Above it, the oldest pods of the namespace
    /// that uses the most are cleaned up.</summary>
    /// <param name="remove">Called when the containers of this pod have to be removed. It must not block.</param>
    public void End(Pod pod, PodRuntimeState state, Action remove)
    {
        var bytes = _running.Release(pod.Uid) + (RecordBytes * (state.Sandboxes.Count + state.Containers.Count));
        lock (_gate)
        {
            if (_ended.Exists(p => p.Uid == pod.Uid)) return;
            _ended.Add((pod.Uid, pod.Namespace, bytes, remove));
            var usage = _ended.Select(p => (p.Namespace, p.Bytes));
            while (usage.GroupBy(p => p.Namespace, p => p.Bytes).MaxBy(sizes => sizes.Sum()) is { Key: var largest }
                && !NamespaceLimit.Allows(_perNamespace, largest, usage))
            {
                var old = _ended.Find(p => p.Namespace == largest);
                _ended.Remove(old);
                old.Remove();
            }
        }
    }

    public void ForgetPod(string podUid)
    {
        lock (_gate) _ended.RemoveAll(p => p.Uid == podUid);
    }

    /// <summary>Roughly the size in JSON, in which the runtime escapes some characters.</summary>
    private static long SizeOf(Cri.ContainerConfig config)
    {
        const int escaped = 6;
        var size = 0L;
        foreach (var b in config.ToByteArray()) size += (char)b is < ' ' or '<' or '>' or '&' ? escaped : 1;
        return size;
    }
}
