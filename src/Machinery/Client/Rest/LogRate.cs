namespace MiniKube.Machinery.Client.Rest;

/// <summary>Limits log messages that a server can cause in any number. Allows the first hundred, and then one each second. Safe for
/// concurrent use.</summary>
public sealed class LogRate
{
    private long _count;
    private long _loggedSecond;

    /// <summary>Includes the messages that were not allowed.</summary>
    public long Count => Interlocked.Read(ref _count);

    public bool Allows(TimeProvider time)
    {
        var second = time.GetUtcNow().ToUnixTimeSeconds();
        return Interlocked.Increment(ref _count) <= 100 || Interlocked.Exchange(ref _loggedSecond, second) != second;
    }
}
