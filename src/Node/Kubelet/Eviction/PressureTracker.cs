namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Follows the measurements of a node over time: for the grace periods of soft thresholds, the minimum reclaim, and the
/// transition period. Thread-safe.</summary>
internal sealed class PressureTracker(EvictionThresholds hard, EvictionPolicy policy, TimeProvider time)
{
    private readonly Lock _gate = new();

    /// <summary>Since when each threshold has been met without interruption.</summary>
    private readonly Dictionary<(string Signal, bool IsSoft), long> _metSince = [];

    private long? _lastMemory;
    private long? _lastDisk;
    private long? _lastPids;
    private (bool Space, bool Files) _lacked;
    private volatile NodePressures _reported = new(Memory: false, Disk: false, Pids: false);

    /// <summary>What the node's conditions say: every threshold that is met, or was met within the transition period.</summary>
    public NodePressures Reported => _reported;

    /// <returns>What pods are to be evicted for now. Hard thresholds come first.</returns>
    public NodePressures Observe(NodeRoom room)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            foreach (var signal in hard.Signals) Update((signal, false), hard[signal], room, now);
            foreach (var signal in policy.Soft.Signals) Update((signal, true), policy.Soft[signal], room, now);
            var urgent = NodePressures.Of(room, hard, signal => _metSince.ContainsKey((signal, false)));
            var met = NodePressures.Of(
                room, hard, signal => _metSince.ContainsKey((signal, false)) || _metSince.ContainsKey((signal, true)));
            if (met.HasFullDisk) _lacked = (met.Disk, met.Files);
            var isFull = Lasts(met.HasFullDisk, ref _lastDisk, now);
            _reported = new NodePressures(Lasts(met.Memory, ref _lastMemory, now), isFull && _lacked.Space,
                Lasts(met.Pids, ref _lastPids, now), isFull && _lacked.Files);
            if (urgent.IsAny) return urgent;
            var soft = NodePressures.Of(room, hard, signal => IsDue((signal, true), now));
            var grace = policy.MaxPodGraceSeconds >= 0 ? policy.MaxPodGraceSeconds : long.MaxValue;
            return soft.IsAny ? soft with { MaxGraceSeconds = grace } : soft;
        }
    }

    private void Update((string Signal, bool IsSoft) key, Threshold threshold, NodeRoom room, long now)
    {
        var reclaim = IsDue(key, now) ? policy.MinimumReclaim[key.Signal] : default;
        if (room.Of(key.Signal) is var (available, total) && threshold.IsUnder(available - reclaim.Of(total), total))
            _metSince.TryAdd(key, now);
        else _metSince.Remove(key);
    }

    private bool IsDue((string Signal, bool IsSoft) key, long now) => _metSince.TryGetValue(key, out var since)
        && (!key.IsSoft || time.GetElapsedTime(since, now) >= policy.SoftGracePeriods[key.Signal]);

    private bool Lasts(bool isMet, ref long? lastMet, long now)
    {
        if (isMet) lastMet = now;
        return isMet || (lastMet is { } last && time.GetElapsedTime(last, now) < policy.TransitionPeriod);
    }
}
