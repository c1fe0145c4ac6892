using System.Globalization;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Client.LeaderElection;

/// <summary>The Lease as a candidate sees it: its last known content, and when the candidate saw that change, by its own clock.</summary>
/// <remarks>With <see cref="LeaderElectionOptions.LoneLeaseDuration"/>, a read that finds the Lease unchanged counts as a renewal. That is
/// safe because a rival must first change the Lease, and then waits for the usual duration, which exceeds the renew deadline.</remarks>
internal sealed class LeaseLock(ResourceClient<Lease> client, LeaderElectionOptions options, TimeProvider time)
{
    private const string UsualDuration = LeaderElectionOptions.LoneAnnotation;

    /// <summary>A write is slow if it takes more than this fraction of the renew deadline.</summary>
    private const int SlowWriteFraction = 8;

    private readonly Lock _gate = new();
    private Lease? _seen;
    private long _seenAt;
    private bool _isGone;

    /// <summary>What the next renewal adds to the Lease's duration and to the renew deadline. The deadline counts from sending one renewal
    /// until the answer to the next, so on a slow store it must hold two writes.</summary>
    private TimeSpan _extension;

    /// <summary>Never reset, because a rival such as Kubernetes' own component would not shorten a long Lease.</summary>
    private bool _hasRival;

    public string? Holder
    {
        get
        {
            lock (_gate) return string.IsNullOrEmpty(_seen?.Spec?.HolderIdentity) ? null : _seen.Spec.HolderIdentity;
        }
    }

    /// <summary>The time immediately before the last successful renewal was sent.</summary>
    public LeaderTerm.Moment? Renewed { get; private set; }

    public bool IsMine => Holder == options.Identity;

    /// <summary>Whether another candidate holds the Lease as a lone leader. <see cref="TryTakeAsync"/> then shortens it.</summary>
    public bool IsHeldAlone => !IsMine && Holder is not null && IsLone(_seen!);

    /// <summary>How long another candidate still holds the Lease. Zero if it is free, expired or held by this candidate.</summary>
    public TimeSpan TakenFor
    {
        get
        {
            lock (_gate)
            {
                if (_seen?.Spec is not { HolderIdentity: { Length: > 0 } holder } spec || holder == options.Identity) return TimeSpan.Zero;
                var left = TimeSpan.FromSeconds(spec.LeaseDurationSeconds ?? 0) - time.GetElapsedTime(_seenAt);
                return left > TimeSpan.Zero ? left : TimeSpan.Zero;
            }
        }
    }

    /// <summary>
    /// Records the content that was read. The holder is alive if the content changes; the timestamps in it are never compared with a clock.
    /// </summary>
    public void Observe(Lease lease)
    {
        lock (_gate)
        {
            _hasRival |= Holder is { } holder && holder != options.Identity && lease.Spec?.HolderIdentity == holder
                && lease.Spec.RenewTime != _seen!.Spec!.RenewTime;
            if (_seen is null || !SameRecord(_seen.Spec, lease.Spec)) _seenAt = time.GetTimestamp();
            (_seen, _isGone) = (lease, false);
        }
    }

    /// <summary>Records that the Lease was deleted. Its holder may have renewed it just before, and may still write, so it counts as
    /// taken for one more duration.</summary>
    public void ObserveGone()
    {
        lock (_gate)
        {
            if (!_isGone) _seenAt = time.GetTimestamp();
            _isGone = true;
        }
    }

    /// <summary>Acquires or renews the Lease unless another candidate holds it. True if this candidate holds it now.</summary>
    /// <exception cref="StatusException">The server refused the request. A conflict returns false instead.</exception>
    public async Task<bool> TryTakeAsync(CancellationToken cancellationToken)
    {
        var sent = LeaderTerm.Moment.Now(time);
        var mine = IsMine ? _seen : null;
        var onlyReads = mine is not null && IsLone(mine) && time.GetElapsedTime(_seenAt) < options.LoneLeaseDuration / 2;

        // A renewal does not need to read first, because its resourceVersion guards it.
        if (mine is not null && !onlyReads && await TryUpdateAsync(mine, cancellationToken)) return true;

        Lease current;
        try
        {
            current = await client.GetConfirmedAsync(options.Namespace, options.Name, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            ObserveGone();
            return TakenFor == TimeSpan.Zero && await TryCreateAsync(cancellationToken);
        }

        if (onlyReads && current.ResourceVersion == mine!.ResourceVersion)
        {
            Renewed = sent with { Extension = Renewed?.Extension ?? TimeSpan.Zero };
            return true;
        }

        Observe(current);
        if (mine is not null && IsLone(mine) && !IsLone(current)) _hasRival = true;
        if (TakenFor == TimeSpan.Zero) return await TryUpdateAsync(current, cancellationToken);
        if (IsLone(current)) await ShortenAsync(current, cancellationToken);
        return false;
    }

    /// <summary>Releases the Lease if this candidate holds it, so that others do not have to wait until it expires.</summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (!IsMine || _seen is not { } mine) return;
        MicroTime now = time.GetUtcNow();
        // Null instead of an empty name, which the API refuses.
        var spec = mine.Spec! with { HolderIdentity = null, LeaseDurationSeconds = 1, RenewTime = now, AcquireTime = now };
        Observe(await client.UpdateAsync(Unmarked(mine) with { Spec = spec }, cancellationToken));
    }

    private static bool IsLone(Lease lease) => lease.Annotations.ContainsKey(UsualDuration);

    private static Lease Unmarked(Lease lease) => IsLone(lease)
        ? lease with
        {
            Metadata = lease.Metadata! with { Annotations = lease.Annotations.Where(a => a.Key != UsualDuration).ToDictionary() },
        }
        : lease;

    private Lease Taken(Lease current)
    {
        var (lease, spec) = (Unmarked(current), Mine(current.Spec));
        if (options.LoneLeaseDuration < 2 * options.LeaseDuration || _hasRival) return lease with { Spec = spec };
        var annotations = new Dictionary<string, string>(lease.Annotations)
        {
            [UsualDuration] = spec.LeaseDurationSeconds!.Value.ToString(CultureInfo.InvariantCulture),
        };
        return lease with
        {
            Metadata = lease.Metadata! with { Annotations = annotations },
            Spec = spec with { LeaseDurationSeconds = (int)Math.Ceiling(options.LoneLeaseDuration.TotalSeconds) },
        };
    }

    /// <summary>Tells a lone leader that it has a rival. Its usual duration counts from now.</summary>
    private async Task ShortenAsync(Lease lone, CancellationToken cancellationToken)
    {
        var spec = int.TryParse(lone.Annotations[UsualDuration], CultureInfo.InvariantCulture, out var seconds) && seconds > 0
            ? lone.Spec! with { LeaseDurationSeconds = seconds }
            : lone.Spec;
        Observe(await client.UpdateAsync(Unmarked(lone) with { Spec = spec }, cancellationToken));
    }

    private Task<bool> TryCreateAsync(CancellationToken cancellationToken)
    {
        var lease = new Lease
        {
            Metadata = new ObjectMeta { Name = options.Name, Namespace = options.Namespace },
            Spec = Mine(null),
        };
        return TryWriteAsync(() => client.CreateAsync(lease, cancellationToken));
    }

    private async Task<bool> TryUpdateAsync(Lease current, CancellationToken cancellationToken)
    {
        try
        {
            return await TryWriteAsync(() => client.UpdateAsync(Taken(current), cancellationToken));
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return false;
        }
    }

    /// <summary>False if another candidate was faster.</summary>
    private async Task<bool> TryWriteAsync(Func<Task<Lease>> write)
    {
        var sent = LeaderTerm.Moment.Now(time);
        try
        {
            Observe(await write());
            Renewed = sent with { Extension = _extension };
            var took = new TimeSpan(Math.Min(time.GetElapsedTime(sent.Timestamp).Ticks, options.RenewDeadline.Ticks));
            _extension = took > options.RenewDeadline / SlowWriteFraction ? 2 * took : TimeSpan.Zero;
            return true;
        }
        catch (StatusException e) when (e.IsAlreadyExists || e.IsConflict)
        {
            return false;
        }
    }

    private LeaseSpec Mine(LeaseSpec? before)
    {
        MicroTime now = time.GetUtcNow();
        var renewal = before?.HolderIdentity == options.Identity;
        return (before ?? new LeaseSpec()) with
        {
            HolderIdentity = options.Identity,
            LeaseDurationSeconds = (int)Math.Ceiling((options.LeaseDuration + _extension).TotalSeconds),
            AcquireTime = renewal ? before!.AcquireTime : now,
            RenewTime = now,
            LeaseTransitions = before is null ? 0 : (before.LeaseTransitions ?? 0) + (renewal ? 0 : 1),
        };
    }

    private static bool SameRecord(LeaseSpec? a, LeaseSpec? b) =>
        a?.HolderIdentity == b?.HolderIdentity && a?.RenewTime == b?.RenewTime && a?.AcquireTime == b?.AcquireTime
            && a?.LeaseTransitions == b?.LeaseTransitions && a?.LeaseDurationSeconds == b?.LeaseDurationSeconds;
}
