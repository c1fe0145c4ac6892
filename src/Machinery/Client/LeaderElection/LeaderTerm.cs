using System.Globalization;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Client.LeaderElection;

/// <summary>The right to write during one term of leadership. It ends when the renew deadline has passed since the last renewal was sent.
/// Other candidates wait for the longer lease duration after they saw the renewal. A leader that was paused therefore knows before it
/// writes that another may lead.
/// <para>A request can still arrive late if its last byte was handed to the kernel in time and then got stuck in a load balancer or a
/// broken connection. The server refuses it if the write names a resourceVersion or a uid, as updates do.</para></summary>
internal sealed class LeaderTerm(string lease, TimeSpan renewDeadline, TimeProvider time) : IWriteRight
{
    private volatile Moment? _renewed;

    /// <summary>How long the right lasts if it is not renewed. Never negative.</summary>
    public TimeSpan Left =>
        _renewed is { } renewed && renewDeadline + renewed.Extension - renewed.Age(time) is { Ticks: > 0 } left ? left : TimeSpan.Zero;

    /// <param name="sent">The time immediately before the renewal was sent. The time of the answer does not count, because the process may
    /// have been paused in between.</param>
    public void Renew(Moment sent) => _renewed = sent;

    /// <summary>Ends the right for good.</summary>
    public void End() => _renewed = null;

    public void Demand()
    {
        if (Left > TimeSpan.Zero) return;
        var why = _renewed is { } renewed
            ? string.Create(CultureInfo.InvariantCulture, $"was last renewed {renewed.Age(time).TotalSeconds:0.#}s ago")
            : "is not held";
        throw new WriteRightLostException($"not sent: lease {lease} {why}");
    }

    /// <summary>A time on two clocks. The monotonic clock advances while the process is paused but not while the machine sleeps; the wall
    /// clock can be set. The one that advanced further counts, because giving up leadership too early does little harm.</summary>
    public sealed record Moment(long Timestamp, DateTimeOffset Utc)
    {
        /// <summary>How much longer than usual the Lease lasts that was renewed at this moment.</summary>
        public TimeSpan Extension { get; init; }

        public static Moment Now(TimeProvider time) => new(time.GetTimestamp(), time.GetUtcNow());

        public TimeSpan Age(TimeProvider time)
        {
            var (monotonic, utc) = (time.GetElapsedTime(Timestamp), time.GetUtcNow() - Utc);
            return monotonic > utc ? monotonic : utc;
        }
    }
}
