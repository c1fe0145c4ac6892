namespace MiniKube.Machinery.Client.Rest;

/// <summary>A token bucket: allows a burst, and then a steady rate.</summary>
internal sealed class RequestRate(double qps, int burst, TimeProvider time)
{
    private readonly Lock _gate = new();
    private double _tokens = burst;
    private long _filled = time.GetTimestamp();

    public async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        if (qps <= 0) return;
        var delay = Reserve();
        try
        {
            if (delay > TimeSpan.Zero) await Task.Delay(delay, time, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // Otherwise requests that time out here and are repeated would make the wait longer and longer, and none would be sent.
            lock (_gate) _tokens++;
            throw;
        }
    }

    private TimeSpan Reserve()
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            _tokens = Math.Min(burst, _tokens + (time.GetElapsedTime(_filled, now).TotalSeconds * qps));
            _filled = now;
            _tokens--;
            return _tokens >= 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(-_tokens / qps);
        }
    }
}
