using System.Threading.Channels;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>Deletes this node's ResourceSlices of drivers that are gone, so that the scheduler stops allocating devices that nobody can
/// prepare. Unlike Kubernetes, a kubelet that starts keeps the slices of the drivers that it finds running.</summary>
internal sealed class SliceWiper
{
    /// <summary>A driver that is updated or restarted within this time keeps its slices.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly Dictionary<string, long> _absentSince = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly DraDrivers _drivers;
    private readonly string _node;
    private readonly Func<string, CancellationToken, Task> _delete;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private bool _hasWipedAtStart;

    /// <param name="delete">Deletes the slices that match a field selector.</param>
    public SliceWiper(DraDrivers drivers, string node, Func<string, CancellationToken, Task> delete, TimeProvider time, ILogger log)
    {
        (_drivers, _node, _delete, _time, _log) = (drivers, node, delete, time, log);
        drivers.Changed += Observe;
    }

    /// <summary>Keeps a file that says whether this node has ever had a driver. If not, its slices were written by hand, and the start
    /// leaves them alone.</summary>
    public void RememberDriversIn(string marker)
    {
        _hasWipedAtStart = !File.Exists(marker);
        _drivers.Changed += _ =>
        {
            try
            {
                if (!File.Exists(marker)) File.WriteAllBytes(marker, []);
            }
            catch (IOException e)
            {
                _log.CheckpointUnwritable(marker, e.Message);
            }
        };
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await _drivers.Searched.WaitAsync(cancellationToken);
        var pause = MinPause;
        while (true)
        {
            if (await TryWipeAsync(cancellationToken)) pause = MinPause;
            else pause = pause * 2 < MaxPause ? pause * 2 : MaxPause;
            if (_hasWipedAtStart && Absent().Count == 0) await _wake.Reader.ReadAsync(cancellationToken);
            else await Task.Delay(pause, _time, cancellationToken);
        }
    }

    /// <summary>Deletes what is due.</summary>
    /// <returns>False if a request has failed.</returns>
    public async Task<bool> TryWipeAsync(CancellationToken cancellationToken)
    {
        if (!_hasWipedAtStart)
        {
            var spared = _drivers.Connected.ToList().Union(Absent()).Select(driver => $"spec.driver!={driver}");
            if (!await TryDeleteAsync(spared, cancellationToken)) return false;
            _hasWipedAtStart = true;
        }
        foreach (var driver in Absent().Where(IsDue))
        {
            if (!await TryDeleteAsync([$"spec.driver={driver}"], cancellationToken)) return false;
            lock (_gate)
            {
                if (IsDue(driver)) _absentSince.Remove(driver);
            }
        }
        return true;
    }

    private void Observe(string driver)
    {
        lock (_gate)
        {
            if (_drivers.Connected.Contains(driver)) _absentSince.Remove(driver);
            else if (_absentSince.TryAdd(driver, _time.GetTimestamp())) _wake.Writer.TryWrite(true);
        }
    }

    private List<string> Absent()
    {
        lock (_gate) return [.. _absentSince.Keys];
    }

    private bool IsDue(string driver)
    {
        lock (_gate) return _absentSince.TryGetValue(driver, out var since) && _time.GetElapsedTime(since) >= Delay;
    }

    private async Task<bool> TryDeleteAsync(IEnumerable<string> terms, CancellationToken cancellationToken)
    {
        var selector = string.Join(',', terms.Prepend($"spec.nodeName={_node}"));
        try
        {
            await _delete(selector, cancellationToken);
            return true;
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return true; // The API group is switched off.
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            _log.SlicesNotDeleted(selector, e.Message);
            return false;
        }
    }
}
