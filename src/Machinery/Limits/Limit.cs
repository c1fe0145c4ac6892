using System.Diagnostics.Metrics;
using System.Globalization;

namespace MiniKube.Machinery.Limits;

/// <summary>One limit that MiniKube adds to Kubernetes. Declare it in a static field beside the code that applies it:
/// the manual's two pages of limits are generated from those fields. Thread-safe.</summary>
public sealed class Limit
{
    /// <summary>The meter that has a counter for each limit, under the limit's name.</summary>
    public const string MeterName = "MiniKube.Limits";

    /// <summary>The meter that has a gauge for each limit, with the seconds since it last refused or dropped something, or made it wait
    /// for long; -1 if it never has.</summary>
    public const string AgeMeterName = "MiniKube.Limits.Age";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Meter AgeMeter = new(AgeMeterName);
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(10);
    private long _timesReached;
    private long _lastHarm = -1;

    /// <param name="name">Lowercase words with hyphens, unique in the product: <c>requests-per-user</c>.</param>
    /// <param name="max">The number that is enforced, unless a flag or the machine decides it: see <see cref="Amount"/>.</param>
    /// <param name="unit">What is counted, in the plural: <c>requests</c>, <c>bytes</c>.</param>
    public Limit(string name, long max, string unit)
    {
        (Name, Max) = (name, max);
        Amount = unit == "bytes" ? Size(max) : string.Create(CultureInfo.InvariantCulture, $"{max:N0} {unit}");
        Meter.CreateObservableCounter(name, () => TimesReached);
        AgeMeter.CreateObservableGauge(name, () => _lastHarm < 0 ? -1 : (Environment.TickCount64 - _lastHarm) / 1000);
    }

    public string Name { get; }

    public long Max { get; }

    /// <summary>The size of the limit for people. Set it if it depends on a flag or the machine: <c>8 writes per processor</c>.</summary>
    public string Amount { get; init; }

    /// <summary>One or two sentences: what is limited, for whom, and what happens at the limit.</summary>
    public required string Rule { get; init; }

    /// <summary>What Kubernetes does in the same case.</summary>
    public required string InKubernetes { get; init; }

    /// <summary>True if the limit rations between tenants, and so applies only with <c>--multi-tenant</c>. False if it guards access, or
    /// bounds a component's memory, a pod's processes or the store's space far above real use, and so applies in every cluster.</summary>
    public bool IsForTenants { get; init; }

    /// <summary>How often something was refused, delayed or dropped. Counted for the whole process, as its memory is.</summary>
    public long TimesReached => Interlocked.Read(ref _timesReached);

    /// <summary>Records that the limit has refused or dropped something. The mechanisms of this library do that themselves.</summary>
    public void Reached()
    {
        Volatile.Write(ref _lastHarm, Environment.TickCount64);
        Touched();
    }

    /// <summary>Records what is a part of normal operation: work waits for its turn, or a line of a log is shortened.</summary>
    public void Touched() => Interlocked.Increment(ref _timesReached);

    /// <summary>Records how long work has waited after <see cref="Touched"/>. A long wait is as bad as a refusal.</summary>
    internal void Waited(TimeSpan wait)
    {
        if (wait >= LongWait) Volatile.Write(ref _lastHarm, Environment.TickCount64);
    }

    /// <summary>Completes an error message with the name of the limit, and says that it is MiniKube's.</summary>
    public string Explain(string problem) => $"{problem} (MiniKube's limit {Name}: {Amount})";

    /// <summary><see cref="Reached"/> and <see cref="Explain"/>, for a limit that is checked without one of the mechanisms.</summary>
    public string Refuse(string problem)
    {
        Reached();
        return Explain(problem);
    }

    private static string Size(long bytes)
    {
        string[] units = ["bytes", "KiB", "MiB", "GiB", "TiB"];
        var unit = 0;
        for (; bytes >= 1024 && bytes % 1024 == 0 && unit < units.Length - 1; unit++) bytes /= 1024;
        return string.Create(CultureInfo.InvariantCulture, $"{bytes:N0} {units[unit]}");
    }
}
