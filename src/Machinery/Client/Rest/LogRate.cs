using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Limits log messages that a server can cause in any number. Safe for concurrent use.</summary>
[Obsolete("Use KeyedRate from MiniKube.Machinery.Limits.")]
public sealed class LogRate
{
    private KeyedRate<bool>? _rate;
    private long _count;

    /// <summary>Includes the messages that were not allowed.</summary>
    public long Count => Interlocked.Read(ref _count);

    public bool Allows(TimeProvider time)
    {
        Interlocked.Increment(ref _count);
        return LazyInitializer.EnsureInitialized(ref _rate, () => ResponseLimits.NewLogRate(time)).TryTake(true);
    }
}
