using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>The values of the columns READY, STATUS and RESTARTS of a pod.</summary>
internal sealed class PodState
{
    private readonly Dictionary<string, Container> _initContainers;
    private readonly Pod _pod;
    private Time? _lastRestart;
    private int _sidecarRestarts;
    private Time? _lastSidecarRestart;

    private PodState(Pod pod)
    {
        _pod = pod;
        _initContainers = (pod.Spec?.InitContainers ?? []).GroupBy(c => c.Name, StringComparer.Ordinal).ToDictionary(g => g.Key,
            g => g.First(), StringComparer.Ordinal);
        Total = (pod.Spec?.Containers.Count ?? 0) + _initContainers.Values.Count(PodResources.IsSidecar);
        Reason = string.IsNullOrEmpty(pod.Status?.Reason) ? pod.Status?.Phase ?? "" : pod.Status.Reason;
    }

    public int Ready { get; private set; }

    public int Total { get; }

    public int Restarts { get; private set; }

    public string Reason { get; private set; }

    public static PodState Of(Pod pod)
    {
        var state = new PodState(pod);
        if (pod.Condition("PodScheduled") is { Reason: "SchedulingGated" })
            state.Reason = "SchedulingGated";
        bool initializing = state.VisitInitContainers();
        if (!initializing || pod.Condition("Initialized")?.Status == "True")
            state.VisitContainers();
        state.ApplyDeletion();
        return state;
    }

    /// <summary><c>2</c>, or <c>2 (30s ago)</c> if the time of the last restart is known.</summary>
    public string RestartText(DateTimeOffset now) =>
        Restarts != 0 && _lastRestart is { } last ? $"{Restarts} ({Ages.Text(now - last.Value)} ago)" : $"{Restarts}";

    private static Time? Later(Time? a, Time? b) => b is null || (a is not null && a.Value.CompareTo(b.Value) >= 0) ? a : b;

    private static string Ended(ContainerStateTerminated ended) => ended switch
    {
        { Reason.Length: > 0 } => ended.Reason,
        { Signal: not null and not 0 } => $"Signal:{ended.Signal}",
        _ => $"ExitCode:{ended.ExitCode}",
    };

    /// <returns>Whether the pod is still initializing.</returns>
    private bool VisitInitContainers()
    {
        IReadOnlyList<ContainerStatus> statuses = _pod.Status?.InitContainerStatuses ?? [];
        for (int i = 0; i < statuses.Count; i++)
        {
            CountRestarts(statuses[i]);
            if (IsPassed(statuses[i]))
                continue;
            Reason = "Init:" + InitReason(statuses[i], i);
            return true;
        }
        return false;
    }

    private bool IsPassed(ContainerStatus status)
    {
        if (status.State?.Terminated is { ExitCode: 0 })
            return true;
        if (!IsSidecar(status) || status.Started != true)
            return false;
        if (status.Ready)
            Ready++;
        return true;
    }

    private string InitReason(ContainerStatus status, int index) => status.State switch
    {
        { Terminated: { } ended } => Ended(ended),
        { Waiting.Reason: { Length: > 0 } waiting } when waiting != "PodInitializing" => waiting,
        _ => $"{index}/{_pod.Spec?.InitContainers?.Count ?? 0}",
    };

    private void CountRestarts(ContainerStatus status)
    {
        Time? ended = status.LastState?.Terminated?.FinishedAt;
        Restarts += status.RestartCount;
        _lastRestart = Later(_lastRestart, ended);
        if (!IsSidecar(status))
            return;
        _sidecarRestarts += status.RestartCount;
        _lastSidecarRestart = Later(_lastSidecarRestart, ended);
    }

    /// <summary>Once initialized, restarts of ordinary init containers no longer count.</summary>
    private void VisitContainers()
    {
        (Restarts, _lastRestart) = (_sidecarRestarts, _lastSidecarRestart);
        bool hasRunning = false;
        foreach (ContainerStatus status in (_pod.Status?.ContainerStatuses ?? []).Reverse())
        {
            Restarts += status.RestartCount;
            _lastRestart = Later(_lastRestart, status.LastState?.Terminated?.FinishedAt);
            if (status.State?.Waiting?.Reason is { Length: > 0 } waiting)
                Reason = waiting;
            else if (status.State?.Terminated is { } ended)
                Reason = Ended(ended);
            else if (status.Ready && status.State?.Running is not null)
            {
                hasRunning = true;
                Ready++;
            }
        }
        if (Reason != "Completed")
            return;
        ContainerStateTerminated? failed = _pod.Status?.ContainerStatuses?.Select(s => s.State?.Terminated)
            .FirstOrDefault(ended => ended is { ExitCode: not 0 });
        Reason = hasRunning && _pod.IsReady ? "Running" : failed is not null ? Ended(failed) : hasRunning ? "NotReady" : Reason;
    }

    private void ApplyDeletion()
    {
        if (!_pod.IsBeingDeleted)
            return;
        if (_pod.Status?.Reason == "NodeLost")
            Reason = "Unknown";
        else if (!_pod.IsTerminal)
            Reason = "Terminating";
    }

    private bool IsSidecar(ContainerStatus status) => _initContainers.GetValueOrDefault(status.Name)?.IsSidecar() == true;
}
