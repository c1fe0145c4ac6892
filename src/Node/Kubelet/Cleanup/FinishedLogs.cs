namespace MiniKube.Node.Kubelet.Cleanup;

/// <summary>Limits the logs of each namespace's finished pods, which no quota counts. Thread-safe.</summary>
public sealed class FinishedLogs(long perNamespace = 1L << 30)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (string Namespace, long Bytes, Action Remove)> _pods = new(StringComparer.Ordinal);

    /// <summary>Keeps this pod's logs, whatever their size. If earlier pods exceed the limit, those with the largest logs lose them.
    /// Does nothing if the pod has already been added.</summary>
    /// <param name="remove">Called when the logs of this pod have to be removed. It must not block.</param>
    public void Add(Pod pod, long bytes, Action remove)
    {
        lock (_gate)
        {
            if (_pods.ContainsKey(pod.Uid)) return;
            var total = 0L;
            foreach (var (uid, earlier) in _pods.Where(p => p.Value.Namespace == pod.Namespace).OrderBy(p => p.Value.Bytes).ToList())
            {
                total += earlier.Bytes;
                if (total <= perNamespace) continue;
                _pods[uid] = earlier with { Bytes = 0 };
                earlier.Remove();
            }
            _pods[pod.Uid] = (pod.Namespace, bytes, remove);
        }
    }

    public void ForgetPod(string podUid)
    {
        lock (_gate) _pods.Remove(podUid);
    }
}
