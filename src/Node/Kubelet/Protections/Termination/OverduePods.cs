using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Protections.Termination;

/// <summary>Kills the cgroup of a pod that is past its grace period, from a timer. A pod can block its worker: with a huge folder that is
/// being removed, or by stopping a process that the runtime is starting.</summary>
public sealed class OverduePods(IPodCgroups cgroups, string cgroupRoot, IEventRecorder events, TimeProvider time, ILogger log) : IPodGuard
{
    public static readonly Limit Overdue = new("time-after-grace-period", 8, "seconds")
    {
        IsForTenants = true,
        Rule = "The time that hooks and sidecars have to stop after a pod's grace period, when no quota counts the pod any more. Then "
            + "the kubelet kills its processes, even if the runtime is blocked.",
        InKubernetes = "The kubelet waits for the runtime.",
    };

    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(Overdue.Max);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (ITimer Timer, DateTimeOffset At)> _deadlines = new(StringComparer.Ordinal);

    /// <summary>A deadline can only be moved earlier.</summary>
    void IPodGuard.OnTerminating(Pod pod, long graceSeconds)
    {
        var left = TimeArithmetic.WaitOfSeconds(graceSeconds) + Allowance;
        if (left > TimeArithmetic.LongestWait) left = TimeArithmetic.LongestWait;
        var (at, cgroup) = (time.GetSteadyNow() + left, CgroupPath.ForPod(cgroupRoot, pod));
        lock (_gate)
        {
            if (_deadlines.TryGetValue(pod.Uid, out var earlier) && earlier.At <= at) return;
            earlier.Timer?.Dispose();
            _deadlines[pod.Uid] = (time.CreateTimer(_ => Kill(pod, cgroup), null, left, period: Allowance), at);
        }
    }

    void IPodGuard.OnTerminationOver(string podUid)
    {
        lock (_gate)
        {
            if (_deadlines.Remove(podUid, out var deadline)) deadline.Timer.Dispose();
        }
    }

    private void Kill(Pod pod, string cgroup)
    {
        if (cgroups.Measure(cgroup).Tasks > 0)
            events.Event(pod, "Warning", "ExceededGracePeriod", Overdue.Refuse("Killing the processes that have not stopped in time"));
        try
        {
            cgroups.Remove(cgroup);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.PodRoundFailed(pod.Key, e.Message);
        }
    }
}
