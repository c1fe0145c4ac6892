using System.Globalization;
using Etcdserverpb;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>Compacts automatically, by age or by number of revisions. Runs on the leader, at intervals of at most five minutes.</summary>
internal sealed class AutoCompaction(StoreOptions options, IConsensus consensus, StoreStateMachine state, TimeProvider time, ILogger log)
{
    private const int MaxSamples = 20;

    private static readonly TimeSpan LongestInterval = TimeSpan.FromMinutes(5);

    private readonly Queue<(long At, long Revision)> _samples = new();

    /// <summary>Returns immediately if automatic compaction is disabled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var byCount = options.AutoCompactionMode == "revision";
        if (Retention(options.AutoCompactionRetention, byCount) is not { } retention || retention == 0) return;
        var age = TimeSpan.FromTicks(byCount ? 0 : retention);
        var pause = byCount || age > LongestInterval * MaxSamples ? LongestInterval : age / MaxSamples;
        if (!byCount && pause < TimeSpan.FromSeconds(1)) pause = TimeSpan.FromSeconds(1);
        using var timer = new PeriodicTimer(pause, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var target = byCount ? state.View.Revision - retention : Sample(age);
            if (consensus.Leader.IsLeader && target > Math.Max(0, state.View.CompactRevision))
                await CompactAsync(target, cancellationToken);
        }
    }

    /// <summary>The number of revisions to keep, or the age in ticks; 0 to disable compaction; null if the text is invalid.</summary>
    internal static long? Retention(string text, bool byCount)
    {
        if (text.Length == 0) return 0;
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return byCount ? number : number <= long.MaxValue / TimeSpan.TicksPerHour ? number * TimeSpan.TicksPerHour : null;
        return !byCount && GoDuration.TryParse(text, out var age) && age >= TimeSpan.Zero ? age.Ticks : null;
    }

    /// <summary>
    /// The newest revision that is known to have this age; 0 if there is none. Uses the clock, not the number of samples, because the
    /// interval between two samples can be short after a pause.
    /// </summary>
    private long Sample(TimeSpan age)
    {
        _samples.Enqueue((time.GetTimestamp(), state.View.Revision));
        long found = 0;
        while (_samples.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) >= age) found = _samples.Dequeue().Revision;
        return found;
    }

    private async Task CompactAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            var result = await consensus.ProposeAsync(
                StoreCommand.Encode(new CompactionRequest { Revision = revision }, Caller.Store), cancellationToken);
            if (result.Value is CompactionResponse) StoreLog.Compacted(log, revision);
        }
        catch (ConsensusException e)
        {
            StoreLog.CompactionFailed(log, e, revision);
        }
    }
}
