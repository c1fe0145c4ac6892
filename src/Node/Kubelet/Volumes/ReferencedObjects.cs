using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Reads referenced ConfigMaps and Secrets through one watch per object, shared by the pods that use it.</summary>
/// <param name="serverSeen">Whether the API server has answered since the kubelet started: if not, nobody waits for it long.</param>
public sealed class ReferencedObjects(
    KubeClient client, Func<bool> serverSeen, TimeProvider time, ILogger log, Action<IReadOnlyCollection<string>> changed,
    IEventRecorder events, bool multiTenant = true) : IReferencedObjects, IAsyncDisposable
{
    private readonly ObjectWatches<ConfigMap> _configMaps =
        new(client, "configmap", serverSeen, time, log, changed) { Events = events, MultiTenant = multiTenant };

    private readonly ObjectWatches<Secret> _secrets =
        new(client, "secret", serverSeen, time, log, changed) { Events = events, MultiTenant = multiTenant };

    public Task<ConfigMap?> ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        _configMaps.GetAsync(pod, name, cancellationToken);

    public Task<Secret?> SecretAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        _secrets.GetAsync(pod, name, cancellationToken);

    /// <summary>The pod is gone: watches that only it needed end.</summary>
    public void ForgetPod(string podUid)
    {
        _configMaps.ForgetPod(podUid);
        _secrets.ForgetPod(podUid);
    }

    public async ValueTask DisposeAsync()
    {
        await _configMaps.DisposeAsync();
        await _secrets.DisposeAsync();
    }
}
