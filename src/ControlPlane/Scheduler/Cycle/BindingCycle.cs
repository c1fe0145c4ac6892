using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>
/// Binds a pod to the chosen node. Reserve and Permit run at once; waiting, PreBind and Bind run while the next pod is being scheduled.
/// </summary>
public sealed class BindingCycle(ClusterCache cache, WaitingPods waiting)
{
    /// <summary>Assumes the pod on the node and runs the Reserve and Permit plugins. A rejection undoes this.</summary>
    /// <returns>The status, and how long the pod may have to wait.</returns>
    public (PluginStatus Status, TimeSpan Timeout) Begin(Profile profile, CycleState state, PodInfo pod, string node)
    {
        cache.Assume(pod, node);
        state.Timer?.Start();
        foreach (var plugin in profile.Reserve)
        {
            var status = plugin.Reserve(state, pod, node);
            if (status.IsSuccess) continue;
            state.Timer?.Ran("Reserve", status);
            Undo(profile, state, pod, node);
            return (status.From(plugin, "Reserve"), default);
        }

        state.Timer?.Ran("Reserve");
        var (permitted, timeout) = Permit(profile, state, pod, node);
        state.Timer?.Ran("Permit", permitted);
        if (permitted.Code is not (PluginCode.Success or PluginCode.Wait)) Undo(profile, state, pod, node);
        return (permitted, timeout);
    }

    /// <summary>Whether the pod may have to wait for something before it is bound.</summary>
    /// <param name="permitted">The status that <see cref="Begin"/> returned.</param>
    public static bool HasToWait(Profile profile, CycleState state, PodInfo pod, string node, PluginStatus permitted) =>
        permitted.Code == PluginCode.Wait || profile.PreBind.Any(p => p.MayWait(state, pod, node));

    /// <summary>Waits for the Permit plugins and runs PreBind and Bind. A failure undoes the reservation.</summary>
    /// <param name="removed">Cancels everything but Bind, because a successful binding also removes the pod from the queue.</param>
    internal async Task<PluginStatus> CompleteAsync(Profile profile, CycleState state, PodInfo pod, string node, TimeSpan timeout,
        CancellationToken removed, CancellationToken cancellationToken)
    {
        var bound = false;
        try
        {
            var status = removed.CanBeCanceled
                ? await PrepareUnlessPreemptedAsync(profile, state, pod, node, timeout, removed, cancellationToken)
                : await PrepareAsync(profile, state, pod, node, timeout, cancellationToken);
            if (status.IsSuccess) status = await BindAsync(profile, state, pod, node, cancellationToken);
            bound = status.IsSuccess;
            return status;
        }
        finally
        {
            if (bound) cache.Bound(pod.Uid);
            else Undo(profile, state, pod, node);
        }
    }

    private async Task<PluginStatus> PrepareUnlessPreemptedAsync(Profile profile, CycleState state, PodInfo pod, string node,
        TimeSpan timeout, CancellationToken removed, CancellationToken cancellationToken)
    {
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(removed, cancellationToken);
        waiting.AllowInterruption(pod.Uid, wait);
        var prepared = PrepareAsync(profile, state, pod, node, timeout, wait.Token).AsTask();
        await Task.WhenAny(prepared);
        return waiting.ForbidInterruption(pod.Uid) ? await prepared : PluginStatus.Error("preempted by DefaultPreemption");
    }

    private async ValueTask<PluginStatus> PrepareAsync(Profile profile, CycleState state, PodInfo pod, string node, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var permitted = await waiting.WaitAsync(pod, timeout, cancellationToken);
        if (!permitted.IsSuccess) return permitted;
        state.Timer?.Start();
        foreach (var plugin in profile.PreBind)
        {
            if (plugin.PreBindPreFlight(state, pod, node).IsSkip) continue;
            var prepared = await plugin.PreBindAsync(state, pod, node, cancellationToken);
            if (prepared.IsSuccess) continue;
            state.Timer?.Ran("PreBind", prepared);
            return prepared.From(plugin, "PreBind");
        }

        state.Timer?.Ran("PreBind");
        return PluginStatus.Success;
    }

    private static async ValueTask<PluginStatus> BindAsync(Profile profile, CycleState state, PodInfo pod, string node,
        CancellationToken cancellationToken)
    {
        var status = profile.Extenders is { } extenders ? await extenders.BindAsync(pod, node, cancellationToken) : PluginStatus.Skip;
        if (status.IsSkip) status = await RunBindPluginsAsync(profile, state, pod, node, cancellationToken);
        else state.Timer?.Start();
        if (!status.IsSuccess) return status;
        foreach (var after in profile.PostBind) after.PostBind(state, pod, node);
        state.Timer?.Ran("PostBind");
        return status;
    }

    private static async ValueTask<PluginStatus> RunBindPluginsAsync(Profile profile, CycleState state, PodInfo pod, string node,
        CancellationToken cancellationToken)
    {
        foreach (var plugin in profile.Bind)
        {
            var status = await plugin.BindAsync(state, pod, node, cancellationToken);
            if (status.IsSkip) continue;
            state.Timer?.Ran("Bind", status);
            return status.IsSuccess ? status : status.From(plugin, "Bind");
        }

        return PluginStatus.Error("no plugin bound the pod");
    }

    private (PluginStatus Status, TimeSpan Timeout) Permit(Profile profile, CycleState state, PodInfo pod, string node)
    {
        var (shortest, waits) = (TimeSpan.MaxValue, new List<string>());
        foreach (var plugin in profile.Permit)
        {
            var (status, timeout) = plugin.Permit(state, pod, node);
            if (status.Code == PluginCode.Wait)
            {
                waits.Add(plugin.Name);
                shortest = timeout < shortest ? timeout : shortest;
            }
            else if (!status.IsSuccess)
            {
                return (status.From(plugin, "Permit"), default);
            }
        }

        if (waits.Count == 0) return (PluginStatus.Success, default);
        waiting.Add(pod, waits);
        return (new PluginStatus(PluginCode.Wait, []), shortest);
    }

    private void Undo(Profile profile, CycleState state, PodInfo pod, string node)
    {
        foreach (var plugin in profile.Reserve.Reverse()) plugin.Unreserve(state, pod, node);
        cache.Forget(pod.Uid);
    }
}
