using System.Diagnostics;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Runs;

/// <summary>Tells a loop from a timer. The host ignores a write that changes only a time if it comes after a pause, but on a busy machine
/// a loop has such pauses too. Only an operator with a timer sleeps during them. Thread-safe.</summary>
internal sealed class LoopMeter
{
    /// <summary>Half the shortest pause that the host takes for a timer's.</summary>
    private static readonly TimeSpan MinSleep = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<RepeatedWrite, Repetition> _repetitions = [];
    private readonly TaskCompletionSource _needed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TimeSpan _slept;

    /// <summary>Samples the operator from its first repeated write on, until cancelled.</summary>
    public async Task MeasureAsync(Func<bool> isAsleep, CancellationToken cancellationToken)
    {
        await _needed.Task.WaitAsync(cancellationToken);
        while (true)
        {
            var start = Stopwatch.GetTimestamp();
            await Task.Delay(SampleInterval, cancellationToken);
            if (isAsleep()) AddSleep(Stopwatch.GetElapsedTime(start));
        }
    }

    public void AddSleep(TimeSpan time)
    {
        lock (_repetitions) _slept += time;
    }

    /// <summary>Takes the result of a wait for rest.</summary>
    /// <returns>A write that the operator repeats without sleeping, or null.</returns>
    public RepeatedWrite? LoopAfter(RestResult rest, bool isComputing)
    {
        lock (_repetitions)
        {
            // An operator that waits for a slow response is not sleeping.
            if (_repetitions.Count > 0) _slept -= TimeSpan.FromSeconds(rest.BusySeconds);

            // An operator that only computes may have left its loop.
            if (isComputing && rest.Repeats is null) return null;
            foreach (var repeated in rest.Repeats ?? [])
            {
                var write = repeated with { Times = null };
                var count = repeated.Times ?? 1;
                _needed.TrySetResult();
                _repetitions[write] = _repetitions.TryGetValue(write, out var known)
                    ? known with { Pauses = known.Pauses + count, Last = _slept }
                    : new Repetition(_slept, _slept, count - 1);
            }

            return _repetitions.FirstOrDefault(repetition => IsLoop(repetition.Value)).Key;
        }
    }

    private bool IsLoop(Repetition repetition)
    {
        var hasNeverSlept = _slept < MinSleep;
        var hasShortPauses = _slept - repetition.First < MinSleep * repetition.Pauses;
        var goesOn = _slept - repetition.Last < MinSleep * 2;
        return hasNeverSlept || (hasShortPauses && goesOn);
    }

    /// <summary>The times are the operator's total sleep when the write was first and last seen.</summary>
    private sealed record Repetition(TimeSpan First, TimeSpan Last, int Pauses);
}
