using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;

/// <summary>An object has been added to a namespace, or removed from it.</summary>
internal readonly record struct CountChange(string Namespace, bool IsRemoval);

/// <summary>The number of objects of one resource in each namespace.</summary>
internal sealed class CountedResource
{
    /// <summary>The wait is short, because it also delays the rest of the status and the namespace's other quotas.</summary>
    private static readonly TimeSpan LongestSync = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _namespaces = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly Action<CountChange> _changed;
    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly ResourceMonitor _monitor;
    private readonly Action _resumed;
    private bool _isLate;

    /// <param name="changed">The count in a namespace has changed.</param>
    /// <param name="resumed">A late or paused resource is counted now, so any of its counts may be new.</param>
    /// <param name="unserved">The server no longer serves the resource.</param>
    public CountedResource(KubeClient client, ResourceType resource, IMetadataLimits? limits, Action<CountChange> changed,
        Action resumed, Action unserved, TimeProvider time, ILogger log, CancellationToken cancellationToken)
    {
        (_changed, _resumed, _time, _started) = (changed, resumed, time, time.GetTimestamp());
        _monitor = new ResourceMonitor(client, resource, limits, [], Add, Remove, time, log, cancellationToken, unserved, resumed);
    }

    /// <summary>Waits for the initial list, but only during the first second after the monitor has started.</summary>
    /// <returns>Null if they are not counted yet, or are too many to count.</returns>
    public async Task<int?> CountInAsync(string ns, CancellationToken cancellationToken)
    {
        var left = LongestSync - _time.GetElapsedTime(_started);
        try
        {
            await _monitor.Synced.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            if (!Interlocked.Exchange(ref _isLate, true)) _ = _monitor.Synced.ContinueWith(ReportLateList, TaskScheduler.Default);
            return null;
        }

        if (_monitor.IsPaused || !_monitor.IsListed) return null;
        lock (_gate) return _counts.GetValueOrDefault(ns);
    }

    public Task StopAsync() => _monitor.StopAsync();

    /// <summary>Does not report a late 404, because the quotas would then start new monitors in an endless loop.</summary>
    private void ReportLateList(Task synced)
    {
        if (_monitor.IsListed) _resumed();
    }

    private void Add(PartialObject obj)
    {
        var ns = obj.Namespace;
        lock (_gate)
        {
            if (!_namespaces.TryAdd(obj.Uid, ns)) return;
            _counts[ns] = _counts.GetValueOrDefault(ns) + 1;
        }
        _changed(new CountChange(ns, IsRemoval: false));
    }

    private void Remove(string uid)
    {
        string? ns;
        lock (_gate)
        {
            if (!_namespaces.Remove(uid, out ns)) return;
            if (--_counts[ns] == 0) _counts.Remove(ns);
        }
        _changed(new CountChange(ns, IsRemoval: true));
    }
}
