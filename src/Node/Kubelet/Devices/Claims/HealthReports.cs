using System.Text;
using System.Text.Unicode;
using Dra.Health;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>What one instance of a driver has said about the health of its devices. A report expires unless it is repeated. Thread-safe.
/// </summary>
internal sealed class HealthReports : IDisposable
{
    private const int MaxMessageBytes = 1024;
    private const long DefaultAgeSeconds = 30;
    private const long MaxAgeSeconds = 30 * 24 * 3600;
    private readonly Dictionary<string, Report> _reports = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly Action _changed;
    private readonly ITimer _expiry;

    public HealthReports(TimeProvider time, Action changed)
    {
        (_time, _changed) = (time, changed);
        _expiry = time.CreateTimer(_ => Update([]), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private sealed record Report(string Health, string? Message, DateTimeOffset Expires);

    public ResourceHealth? Find(string pool, string device)
    {
        lock (_gate)
            return _reports.TryGetValue($"{pool}/{device}", out var said) ? new() { Health = said.Health, Message = said.Message } : null;
    }

    public void Update(IEnumerable<DeviceHealth> devices)
    {
        var hasChanged = false;
        lock (_gate)
        {
            var now = _time.GetSteadyNow();
            foreach (var device in devices)
            {
                var (key, report) = ($"{device.Device?.PoolName}/{device.Device?.DeviceName}", ReportOf(device, now));
                hasChanged |= !_reports.TryGetValue(key, out var before) || before with { Expires = report.Expires } != report;
                _reports[key] = report;
            }
            foreach (var (key, _) in _reports.Where(r => r.Value.Expires <= now).ToList()) hasChanged |= _reports.Remove(key);
            if (_reports.Count > 0) _expiry.Change(_reports.Values.Min(r => r.Expires) - now, Timeout.InfiniteTimeSpan);
        }
        if (hasChanged) _changed();
    }

    public void Clear()
    {
        lock (_gate)
        {
            if (_reports.Count == 0) return;
            _reports.Clear();
        }
        _changed();
    }

    public void Dispose() => _expiry.Dispose();

    private static Report ReportOf(DeviceHealth device, DateTimeOffset now) => new(
        device.Health switch { HealthStatus.Healthy => "Healthy", HealthStatus.Unhealthy => "Unhealthy", _ => "Unknown" },
        device.Message.Length == 0 ? null : Shorten(device.Message),
        now.AddSeconds(device.HealthCheckTimeoutSeconds is > 0 and var given ? Math.Min(given, MaxAgeSeconds) : DefaultAgeSeconds));

    /// <summary>The API server would refuse the pod's whole status for a longer message.</summary>
    private static string Shorten(string message)
    {
        if (Encoding.UTF8.GetByteCount(message) <= MaxMessageBytes) return message;
        Utf8.FromUtf16(message, stackalloc byte[MaxMessageBytes - 3], out var fitting, out _);
        return message[..fitting] + "...";
    }
}
