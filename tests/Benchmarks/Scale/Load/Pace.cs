using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace MiniKube.Benchmarks.Scale.Load;

/// <summary>Changes Deployments at a limited rate of pods, and more slowly if the cluster falls behind.</summary>
internal sealed class Pace(double rate, int maxStarting)
{
    /// <summary>How many seconds of lost time are made up for.</summary>
    private const double CatchUp = 1;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20), MaxStall = TimeSpan.FromMinutes(5);

    /// <summary>Returns when all pods have been changed.</summary>
    /// <param name="done">How many of the pods have been changed so far.</param>
    public async Task RunAsync(IEnumerable<Workload> workloads, Func<Workload, CancellationToken, Task> change, Func<int> done,
        CancellationToken cancellationToken)
    {
        var (clock, due, ordered) = (Stopwatch.StartNew(), 0.0, 0);
        var calls = new List<Task>();
        foreach (var workload in workloads)
        {
            due = Math.Max(due, clock.Elapsed.TotalSeconds - CatchUp) + (workload.Replicas / rate);
            while (clock.Elapsed.TotalSeconds < due) await Task.Delay(Tick, cancellationToken);
            await UntilAsync(Progress, ordered - maxStarting, cancellationToken);
            ordered += workload.Replicas;
            calls.Add(change(workload, cancellationToken));
        }

        await UntilAsync(Progress, ordered, cancellationToken);
        await Task.WhenAll(calls);

        int Progress()
        {
            calls.RemoveAll(call => call.IsCompletedSuccessfully);
            if (calls.Find(call => call.IsFaulted)?.Exception is { } failure) ExceptionDispatchInfo.Throw(failure.InnerExceptions[0]);
            return done();
        }
    }

    /// <summary>Waits until a count has reached a goal.</summary>
    /// <exception cref="TimeoutException">It has not grown for five minutes.</exception>
    public static async Task UntilAsync(Func<int> count, int goal, CancellationToken cancellationToken)
    {
        var (best, since) = (int.MinValue, Stopwatch.StartNew());
        for (var now = count(); now < goal; now = count())
        {
            if (now > best) since.Restart();
            else if (since.Elapsed > MaxStall) throw new TimeoutException("the cluster made no progress for five minutes");
            best = Math.Max(best, now);
            await Task.Delay(Tick, cancellationToken);
        }
    }
}
