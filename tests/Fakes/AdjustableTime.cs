using Microsoft.Extensions.Time.Testing;

namespace MiniKube.Fakes;

/// <summary>A fake clock whose date can be set back. As on a real machine, that does not affect timestamps and timers.</summary>
public sealed class AdjustableTime : FakeTimeProvider
{
    private TimeSpan _behind;

    public void SetBack(TimeSpan step) => _behind += step;

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() - _behind;

    public override long GetTimestamp() => base.GetUtcNow().UtcTicks;
}
