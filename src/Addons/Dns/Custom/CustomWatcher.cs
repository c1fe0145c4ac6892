using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Logging;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Addons.Dns.Custom;

/// <summary>Follows the ConfigMap <c>coredns-custom</c>. Its last valid data is copied to another one, so that a pod that starts while
/// it is invalid gives the same answers as the others.</summary>
internal sealed class CustomWatcher(KubeClient client, string domain, IEventRecorder events, TimeProvider time, ILogger log)
{
    private const string Namespace = "kube-system", Name = "coredns-custom", CopyName = "mk-dns-accepted";

    private readonly TaskCompletionSource _read = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile CustomSettings? _settings;

    public CustomSettings Settings => _settings ?? CustomSettings.None;

    /// <summary>Whether the settings have been read. Until then, the names of a stub domain would go to the wrong name servers.</summary>
    public bool IsReady => _read.Task.IsCompleted;

    public Task RunAsync(InformerFactory informers, CancellationToken cancellationToken)
    {
        var queue = new WorkQueue<string>(time, new RetryBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30)));
        var maps = informers.For<ConfigMap>(Namespace, "metadata.name=" + Name);
        maps.AddHandler(_ => queue.Add(Name), (_, _) => queue.Add(Name), _ => queue.Add(Name));
        return new LoopGroup(time).Add("informer", informers.RunAsync).Add("settings", FollowAsync).RunAsync(cancellationToken);

        async Task FollowAsync(CancellationToken stop)
        {
            await maps.WaitForSyncAsync(stop);
            queue.Add(Name);
            await ReconcileLoop.RunAsync(queue, 1, (_, token) => ApplyAsync(maps.Lister.Get(Namespace, Name), token), log, stop);
        }
    }

    /// <param name="map">Null if there is none.</param>
    internal async Task ApplyAsync(ConfigMap? map, CancellationToken cancellationToken)
    {
        var isValid = TryUse(map);
        if (isValid) _read.TrySetResult();
        var copy = await client.Resource<ConfigMap>().FindAsync(Namespace, CopyName, cancellationToken);
        if (_settings is null) TryUse(copy);
        _read.TrySetResult();
        if (isValid && copy is not null && !DataOf(copy).ToHashSet().SetEquals(DataOf(map)))
            await client.Resource<ConfigMap>().UpdateAsync(copy with { Data = map?.Data }, cancellationToken: cancellationToken);
    }

    private bool TryUse(ConfigMap? map)
    {
        try
        {
            _settings = CustomSettings.Parse(DataOf(map), domain);
        }
        catch (FormatException e)
        {
            Warn(map!, "InvalidConfiguration", $"{e.Message}. The last valid configuration stays in use");
            return false;
        }

        if (map is null) return true;
        log.SettingsLoaded(map.Metadata!.Name!);
        foreach (var key in CustomSettings.UnusedKeys(DataOf(map)).Concat(map.BinaryData?.Keys ?? []))
            Warn(map, "UnusedKey", $"{key} is not used: only text under a key that ends with .override or .server is read");
        return true;
    }

    private void Warn(ConfigMap map, string reason, string message)
    {
        log.SettingRefused(message);
        events.Event(map, "Warning", reason, message);
    }

    private static IReadOnlyDictionary<string, string> DataOf(ConfigMap? map) => map?.Data ?? new Dictionary<string, string>();
}
