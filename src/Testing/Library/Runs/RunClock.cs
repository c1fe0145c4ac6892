using System.Diagnostics;
using System.Globalization;

namespace MiniKube.Testing.Runs;

/// <summary>Measures the time that a run has had to work in. It goes slower while threads are waiting for a processor, and stands still
/// while this process or the host does not run. Only one thread may advance it.</summary>
internal sealed class RunClock
{
    /// <summary>As for the host's waits for rest.</summary>
    private const int Slowdown = 5;

    private static readonly TimeSpan MaxTick = TimeSpan.FromSeconds(1), MinStall = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LoadInterval = TimeSpan.FromMilliseconds(250);

    private readonly Stopwatch _real = Stopwatch.StartNew();
    private TimeSpan _lastTick, _loadReadAt;
    private long _now;
    private bool _isBusy;

    public TimeSpan Now => TimeSpan.FromTicks(Volatile.Read(ref _now));

    public TimeSpan Elapsed => _real.Elapsed;

    /// <summary>Whether this process or the host has stood still for so long that clients may have given up.</summary>
    public bool HasStalled { get; private set; }

    /// <param name="silence">For how long the host has not answered a trivial request.</param>
    public void Advance(TimeSpan silence)
    {
        var passed = Elapsed - _lastTick;
        _lastTick += passed;
        if (_lastTick - _loadReadAt >= LoadInterval) (_isBusy, _loadReadAt) = (RunnableThreads() > Environment.ProcessorCount, _lastTick);
        HasStalled |= passed >= MinStall || silence >= MinStall;
        if (passed < MaxTick && silence < MaxTick) Volatile.Write(ref _now, _now + (passed.Ticks / (_isBusy ? Slowdown : 1)));
    }

    /// <returns>0 on systems that do not tell.</returns>
    private static int RunnableThreads() => ProcessActivity.Read("/proc/loadavg").Split(' ', '/') is [_, _, _, var runnable, ..]
        && int.TryParse(runnable, CultureInfo.InvariantCulture, out var count) ? count : 0;
}
