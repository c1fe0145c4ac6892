using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;

/// <summary>Reports which objects of one resource exist. It keeps their uids only. If the server sends more than the limits of its group
/// allow, the monitor pauses. What it has reported stays valid meanwhile.</summary>
internal sealed class ResourceMonitor : IReflectorSink<PartialObject>
{
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    /// <summary>Skips conversion, because a dependent that a webhook delays would be deleted instead of orphaned.</summary>
    private static readonly ReflectorScope Scope = new() { SkipConversion = true };

    private readonly IMetadataLimits? _limits;
    private readonly Action<PartialObject> _seen;
    private readonly Action<string> _gone;
    private readonly Action? _unserved;
    private readonly Action? _resumed;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The uids, and the bytes that each object has taken from the limits.</summary>
    private readonly Dictionary<string, int> _known;
    private readonly CancellationTokenSource _stop;
    private readonly Action? _endList;
    private readonly Task _running;
    private Action _pause = () => { };
    private volatile bool _isPaused;

    /// <param name="limits">Null if the group has none.</param>
    /// <param name="known">The result of <see cref="StopAsync"/> of the previous monitor of the resource.</param>
    /// <param name="seen">An object exists, in this state. It can throw <see cref="TooMuchMetadataException"/>.</param>
    /// <param name="gone">The object with this uid was deleted.</param>
    /// <param name="unserved">The server does not serve the resource, or no longer.</param>
    /// <param name="resumed">A pause has ended. <see cref="IsPaused"/> is already false.</param>
    public ResourceMonitor(KubeClient client, ResourceType resource, IMetadataLimits? limits, IEnumerable<KeyValuePair<string, int>> known,
        Action<PartialObject> seen, Action<string> gone, TimeProvider time, ILogger log, CancellationToken cancellationToken,
        Action? unserved = null, Action? resumed = null)
    {
        (Resource, _limits, _seen, _gone, _unserved, _resumed, _time, _log) = (resource, limits, seen, gone, unserved, resumed, time, log);
        _known = new Dictionary<string, int>(known, StringComparer.Ordinal);
        Failures = new FailureStreak(time);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var objects = client.Metadata(resource);
        if (limits is not null) (objects, _endList) = limits.Apply(objects);
        _running = RunAsync(objects);
    }

    public ResourceType Resource { get; }

    public FailureStreak Failures { get; }

    /// <summary>
    /// Completes with the first list, or when this resource cannot be listed, so that one resource cannot hold up all others.
    /// </summary>
    public Task Synced => _synced.Task;

    /// <summary>Whether a complete list has been reported. Read it after <see cref="Synced"/> has completed.</summary>
    public bool IsListed { get; private set; }

    /// <summary>Whether the limits were exceeded, and no complete list has been reported since.</summary>
    public bool IsPaused => _isPaused;

    /// <summary>Stops, and returns the uids of the objects that existed last, with the bytes that each still holds.</summary>
    /// <param name="nextLimits">The limits of the monitor that takes over. The objects stay in memory, so they must still count.</param>
    public async Task<Dictionary<string, int>> StopAsync(IMetadataLimits? nextLimits = null)
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
        _endList?.Invoke();
        if (nextLimits == _limits) return _known;
        _limits?.Release(_known.Values.Sum());
        return _known.Keys.ToDictionary(uid => uid, _ => 0, StringComparer.Ordinal);
    }

    void IReflectorSink<PartialObject>.Replace(IReadOnlyList<PartialObject> items, IReadOnlyCollection<string> unreadable)
    {
        _endList?.Invoke();
        Failures.End();
        var present = items.Select(i => i.Uid).ToHashSet(StringComparer.Ordinal);
        foreach (var uid in _known.Keys.Where(k => !present.Contains(k)).ToList()) Remove(uid);
        foreach (var item in items) Add(item);
        IsListed = true;
        _synced.TrySetResult();
        if (!_isPaused) return;
        _isPaused = false;
        _resumed?.Invoke();
    }

    void IReflectorSink<PartialObject>.Apply(WatchEvent<PartialObject> change)
    {
        Failures.End();
        if (change.Type == WatchEventType.Deleted) Remove(change.Object.Uid);
        else Add(change.Object);
    }

    void IReflectorSink<PartialObject>.Failed(Exception error)
    {
        _endList?.Invoke();
        Failures.Fail();
        if (error is TooMuchMetadataException)
        {
            _log.MonitorPaused(Resource.GroupResource.ToString(), Pause, error.Message);
            _isPaused = true;
            _pause();
        }

        if (error is TooMuchMetadataException or StatusException { Code: 403 or 404 or 405 }) _synced.TrySetResult();
        if (error is StatusException { Code: 404 }) _unserved?.Invoke();
    }

    private async Task RunAsync(ResourceClient<PartialObject> objects)
    {
        while (!_stop.IsCancellationRequested)
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            _pause = attempt.Cancel;
            var reflector = new Reflector<PartialObject>(objects, Scope, this, _time, _log);
            await Task.Factory.StartNew(() => reflector.RunAsync(attempt.Token), CancellationToken.None, TaskCreationOptions.None,
                _limits?.Events ?? TaskScheduler.Default).Unwrap();
            await Task.Delay(Pause, _time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Add(PartialObject item)
    {
        _known[item.Uid] = _limits?.Hold(item, _known.GetValueOrDefault(item.Uid)) ?? 0;
        _seen(item);
    }

    private void Remove(string uid)
    {
        if (_known.Remove(uid, out var bytes)) _limits?.Release(bytes);
        _gone(uid);
    }
}
