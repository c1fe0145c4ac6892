namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Linearizable read barriers. Callers that arrive while a round is under way share the next one. A batch passes through these states:
/// waiting, asked (it has a number), proved (it has an index), and done once that index is applied.
/// </summary>
internal sealed class ReadBarriers(TimeProvider time, Random random, TimeSpan timeout, TimeSpan leaderTimeout)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);
    private readonly Lock _lock = new();
    private readonly List<(ulong Index, Batch Batch)> _confirmed = [];
    private Batch? _waiting;
    private Batch? _requested;
    private ulong _number = (ulong)random.NextInt64(long.MaxValue);
    private ulong _applied;
    private bool _closed;

    /// <summary>Rounds that had to be repeated.</summary>
    public long SlowRounds { get; private set; }

    /// <summary>Rounds that failed.</summary>
    public long FailedRounds { get; private set; }

    /// <summary>Joins the next round; true when the caller should wake the consensus loop.</summary>
    public Task Join(out bool wake)
    {
        lock (_lock)
        {
            if (_closed) throw Failures.Stopped();
            wake = _waiting is null;
            _waiting ??= new Batch(time.GetTimestamp());
            return _waiting.Task;
        }
    }

    /// <summary>The number of the round to ask the core for now; 0 if there is none.</summary>
    public ulong NextRound()
    {
        lock (_lock)
        {
            if (_requested is not null && time.GetElapsedTime(_requested.RequestedAt) < RetryInterval) return 0;
            if (_requested is null)
            {
                (_requested, _waiting) = (_waiting, null);
                if (_requested is null) return 0;
                _requested.FirstNumber = _number + 1;
            }
            else
            {
                SlowRounds++;
            }

            _requested.RequestedAt = time.GetTimestamp();
            return _requested.Number = ++_number;
        }
    }

    /// <summary>There was no leader to ask: the round is repeated once there is one.</summary>
    public void Postpone(ulong number)
    {
        lock (_lock)
        {
            if (_requested?.Number != number) return;
            Batch merged = _requested;
            _requested = null;
            if (_waiting is { } later) later.Follow(merged);
            else _waiting = merged;
        }
    }

    /// <summary>A round was proved. It is done once the index is applied.</summary>
    public void Confirmed(ulong number, ulong index)
    {
        Batch batch;
        lock (_lock)
        {
            // Repeating a round does not abandon it: a late answer to any of its numbers proves it.
            if (_requested is null || number < _requested.FirstNumber || number > _requested.Number) return;
            batch = _requested;
            _requested = null;
            if (_applied < index)
            {
                _confirmed.Add((index, batch));
                return;
            }
        }

        batch.Complete();
    }

    /// <summary>The state machine has applied everything up to an index.</summary>
    public void Applied(ulong index)
    {
        List<Batch>? done = null;
        lock (_lock)
        {
            _applied = index;
            for (int i = _confirmed.Count - 1; i >= 0; i--)
            {
                if (_confirmed[i].Index > index) continue;
                (done ??= []).Add(_confirmed[i].Batch);
                _confirmed.RemoveAt(i);
            }
        }

        if (done is not null) foreach (Batch batch in done) batch.Complete();
    }

    /// <summary>Fails what has waited too long.</summary>
    /// <param name="extraTime">What slow disks add to the timeout: a new leader confirms no read before its first commit.</param>
    public void Expire(bool hasLeader, TimeSpan extraTime)
    {
        TimeSpan limit = hasLeader ? timeout + extraTime : leaderTimeout;
        Batch? late = null;
        lock (_lock)
        {
            if (IsLate(_waiting, limit)) (late, _waiting) = (_waiting, null);
            else if (IsLate(_requested, limit)) (late, _requested) = (_requested, null);
            if (late is not null) FailedRounds++;
        }

        late?.Fail(hasLeader ? new ConsensusException(ConsensusFailure.Timeout, "read timed out") : Failures.NoLeader());
    }

    /// <summary>Fails everything, now and in the future.</summary>
    public void Close()
    {
        List<Batch> all = [];
        lock (_lock)
        {
            _closed = true;
            all.AddRange(_confirmed.Select(p => p.Batch));
            if (_waiting is not null) all.Add(_waiting);
            if (_requested is not null) all.Add(_requested);
            _confirmed.Clear();
            _waiting = _requested = null;
        }

        foreach (Batch batch in all) batch.Fail(Failures.Stopped());
    }

    private bool IsLate(Batch? batch, TimeSpan limit) => batch is not null && time.GetElapsedTime(batch.StartedAt) > limit;

    private sealed class Batch(long startedAt)
    {
        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private Batch? _follower;

        public long StartedAt { get; private set; } = startedAt;

        public long RequestedAt { get; set; }

        public ulong FirstNumber { get; set; }

        public ulong Number { get; set; }

        public Task Task => _done.Task;

        /// <summary>The earlier batch and its followers complete or fail with this one, which has no followers yet.</summary>
        public void Follow(Batch earlier)
        {
            StartedAt = Math.Min(StartedAt, earlier.StartedAt);
            _follower = earlier;
        }

        public void Complete()
        {
            for (Batch? batch = this; batch is not null; batch = batch._follower) batch._done.TrySetResult();
        }

        public void Fail(ConsensusException failure)
        {
            for (Batch? batch = this; batch is not null; batch = batch._follower)
            {
                batch._done.TrySetException(failure);
                _ = batch._done.Task.Exception;
            }
        }
    }
}
