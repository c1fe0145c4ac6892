using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Serving;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Watching;

/// <summary>Follows the ConfigMap with the settings. No manifest of ours has it, so starts and upgrades leave it alone.</summary>
internal sealed class SettingsWatcher(KubeClient client, IEventRecorder events, TimeProvider time, ILogger log) : IReflectorSink<ConfigMap>
{
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile GatewaySettings _current = new();

    public GatewaySettings Current => _current;

    /// <summary>Until then, source ranges would be compared with the address of a trusted proxy, not with that of its client.</summary>
    public Task WaitForFirstReadAsync(CancellationToken cancellationToken) => _synced.Task.WaitAsync(cancellationToken);

    public Task RunAsync(CancellationToken cancellationToken) => new Reflector<ConfigMap>(client.Resource<ConfigMap>(ObjectReader.Default),
        new ReflectorScope(GatewayDemand.AddonNamespace, "metadata.name=" + GatewayDemand.AddonName), this, time, log)
        .RunAsync(cancellationToken);

    public void Replace(IReadOnlyList<ConfigMap> items, IReadOnlyCollection<string> unreadable) => Set(items is [var map, ..] ? map : null);

    public void Apply(WatchEvent<ConfigMap> change) => Set(change.Type == WatchEventType.Deleted ? null : change.Object);

    private void Set(ConfigMap? map)
    {
        (_current, var errors) = _current.Update(map?.Data ?? new Dictionary<string, string>());
        foreach (var error in errors) events.Event(map!, "Warning", "InvalidSetting", error);
        _synced.TrySetResult();
    }
}
