namespace MiniKube.Node.Kubelet.Model;

/// <summary>Is called at fixed points in the life of each pod, like Kubernetes' <c>InternalContainerLifecycle</c>, and can hold the pod
/// back. The methods are listed in the order of their calls, and do nothing by default. Any of them can be called again for the same pod.
/// Implementations are thread-safe, and implement the methods explicitly, so that the compiler notices a wrong signature.</summary>
public interface IPodGuard
{
    /// <summary>Called before anything is written to the pod's folder. A <c>VolumeException</c> makes the pod wait.</summary>
    Task PreSetUpVolumesAsync(Pod pod) => Task.CompletedTask;

    /// <summary>Called while the pod has no sandbox. A <c>RuntimeException</c> makes the pod wait.</summary>
    void PreCreateFirstSandbox(Pod pod) { }

    /// <summary>Called when the image, given by its ID, is on the node, and nothing has been written for the container yet.</summary>
    /// <exception cref="ContainerConfigException">The container must not be created.</exception>
    Task PreConfigureContainerAsync(Pod pod, string container, string image, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <exception cref="ContainerConfigException">The container must not be created.</exception>
    void PreCreateContainer(Pod pod, Cri.ContainerConfig config) { }

    /// <exception cref="IOException">The container must not start.</exception>
    Task PreStartContainerAsync(Pod pod, string container, string id, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The longest grace period of a pod that the API server does not have any more.</summary>
    long MaxGraceSecondsAfterRemoval(Pod pod) => long.MaxValue;

    /// <summary>The pod must end within this time. Called under the worker's lock, even if the worker is busy.</summary>
    void OnTerminating(Pod pod, long graceSeconds) { }

    /// <summary>Called before the volumes are unmounted, also for orphans. A failure does not delay the unmounts.</summary>
    /// <exception cref="IOException">The pod's folder must stay.</exception>
    Task PreTearDownVolumesAsync(string podUid) => Task.CompletedTask;

    /// <summary>The pod's processes and volumes are gone. Its dead containers and its logs are kept.</summary>
    /// <param name="discard">Removes them, at any later time, and reports the given reason. It does not block.</param>
    void PostTerminate(Pod pod, PodRuntimeState state, Action<string> discard) { }

    /// <summary>The pod has terminated, or its worker stops. Called under the worker's lock.</summary>
    void OnTerminationOver(string podUid) { }

    /// <returns>Why the logs of a terminated pod cannot be kept, or null.</returns>
    string? CheckKeptLogs(Pod pod) => null;

    void PreRemoveLogs(Pod pod) { }

    /// <summary>Nothing of the pod is left on the node.</summary>
    void ForgetPod(string podUid) { }
}
