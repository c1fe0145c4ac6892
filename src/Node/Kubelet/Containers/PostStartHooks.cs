using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Runs postStart hooks. A container does not count as started until its hook has returned.</summary>
public sealed class PostStartHooks(HookRunner hooks, ProbeResults probes, ContainerKiller killer, IEventRecorder events)
{
    /// <summary>Call before the container is started.</summary>
    public void Expect(Container container, string id)
    {
        if (container.Lifecycle?.PostStart is not null) probes.SetStarting(id, true);
    }

    /// <summary>Call if the container has failed to start.</summary>
    public void Abandon(string id) => probes.SetStarting(id, false);

    /// <summary>Does nothing if the container has no hook.</summary>
    /// <exception cref="StartException">The hook has failed, and the container has been stopped.</exception>
    public async Task RunAsync(StartContext context, Container container, string id, CancellationToken cancellationToken)
    {
        if (container.Lifecycle?.PostStart is not { } hook) return;
        var (pod, address) = (context.Pod, context.PodAddresses is [var first, ..] ? first : "");
        var problem = await hooks.RunAsync(pod, container, id, hook, address, TimeArithmetic.LongestWait, cancellationToken);
        if (problem is null)
        {
            probes.SetStarting(id, false);
            return;
        }

        events.Event(pod.Part(container.Name), "Warning", "FailedPostStartHook", "PostStartHook failed");
        try
        {
            // The preStop hook needs the address, which the status may not have yet.
            await killer.KillAsync(pod with { Status = new() { PodIP = address } }, container, id, "FailedPostStartHook",
                pod.SpecGracePeriodSeconds, cancellationToken);
        }
        finally
        {
            probes.SetStarting(id, false);
        }

        throw new StartException("PostStartHookError", problem);
    }
}
