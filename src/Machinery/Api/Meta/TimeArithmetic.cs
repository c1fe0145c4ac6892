namespace MiniKube.Machinery.Api.Meta;

/// <summary>Times and durations made of numbers that come from outside: a pod's grace period, a Job's deadline. What would leave the range
/// of a type stops at its end instead of throwing.</summary>
public static class TimeArithmetic
{
    /// <summary>The longest a timer of .NET can wait, in whole days.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromDays(49);

    /// <summary>So many seconds as a time to wait: nothing if negative, <see cref="LongestWait"/> at most.</summary>
    public static TimeSpan WaitOfSeconds(long seconds) =>
        seconds <= 0 ? TimeSpan.Zero : seconds < (long)LongestWait.TotalSeconds ? TimeSpan.FromSeconds(seconds) : LongestWait;

    extension(DateTimeOffset at)
    {
        /// <summary>The instant so much later, or earlier if negative; the last or first of the calendar where that lies beyond it.
        /// Use it instead of <c>+</c> for times of objects, which can be in the year 9999.</summary>
        public DateTimeOffset Plus(TimeSpan duration)
        {
            if (duration >= DateTimeOffset.MaxValue - at) return DateTimeOffset.MaxValue;
            return duration <= DateTimeOffset.MinValue - at ? DateTimeOffset.MinValue : at.ToUniversalTime() + duration;
        }

        /// <summary>
        /// The instant so many seconds later, or earlier if negative; the last or first of the calendar where that lies beyond it.
        /// </summary>
        public DateTimeOffset PlusSeconds(long seconds)
        {
            if (seconds >= (DateTimeOffset.MaxValue - at).TotalSeconds) return DateTimeOffset.MaxValue;
            return seconds <= (DateTimeOffset.MinValue - at).TotalSeconds ? DateTimeOffset.MinValue : at.AddSeconds(seconds);
        }
    }
}
