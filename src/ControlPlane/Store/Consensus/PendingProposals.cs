namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>A proposal that somebody on this member waits for.</summary>
/// <param name="answersHere">Continuations run on the thread that sets the result. Failures can come from any thread, so their
/// continuations always run on the thread pool.</param>
internal sealed class PendingProposal(ulong number, ReadOnlyMemory<byte> data, ConfChange? change, long startedAt, bool answersHere)
    : TaskCompletionSource<ApplyResult>(answersHere ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously)
{
    public ulong Number { get; } = number;

    public ReadOnlyMemory<byte> Data { get; } = data;

    /// <summary>Set for a membership change.</summary>
    public ConfChange? Change { get; } = change;

    public long StartedAt { get; } = startedAt;

    /// <summary>The leader it was sent to; 0 while it waits for one.</summary>
    public ulong SentTo { get; set; }

    /// <summary>
    /// The term in which it was sent. It can become an entry of this term only. <see cref="ulong.MaxValue"/> while it waits to be sent
    /// again.
    /// </summary>
    public ulong SentTerm { get; set; }

    public void Fail(ConsensusException failure)
    {
        if (answersHere)
            ThreadPool.UnsafeQueueUserWorkItem(
                static f => f.Pending.TrySetException(f.Failure), (Pending: this, Failure: failure), preferLocal: false);
        else TrySetException(failure);
    }
}

/// <summary>The proposals under way on this member, by number. Thread-safe.</summary>
internal sealed class PendingProposals(TimeProvider time, Random random, int limit, TimeSpan timeout)
{
    private readonly Dictionary<ulong, PendingProposal> _byNumber = [];
    private readonly Queue<PendingProposal> _byAge = new();
    private readonly Lock _lock = new();
    private ulong _lastNumber;
    private bool _closed;

    /// <summary>Identifies this run of the member in envelopes.</summary>
    public ulong Run { get; } = (ulong)random.NextInt64(1, long.MaxValue);

    /// <summary>See <see cref="PendingProposal"/>.</summary>
    public bool AnswersHere { get; init; }

    public int Count
    {
        get { lock (_lock) return _byNumber.Count; }
    }

    /// <summary>
    /// Registers a proposal. For a membership change, <paramref name="change"/> creates the change that carries the sealed bytes.
    /// </summary>
    public PendingProposal Add(RequestKind kind, Proposal request, Func<byte[], ConfChange>? change = null)
    {
        lock (_lock)
        {
            if (_closed) throw Failures.Stopped();
            if (_byNumber.Count >= limit) throw Failures.TooManyRequests();
            ulong number = ++_lastNumber;
            byte[] data = request.Seal(new RequestEnvelope(kind, Run, number));
            var pending = new PendingProposal(number, data, change?.Invoke(data), time.GetTimestamp(), AnswersHere);
            _byNumber.Add(number, pending);
            _byAge.Enqueue(pending);
            return pending;
        }
    }

    /// <summary>The proposal behind an entry, if it was made by this run; it is then no longer pending.</summary>
    public PendingProposal? Take(in RequestEnvelope envelope)
    {
        if (envelope.Run != Run) return null;
        lock (_lock)
        {
            _byNumber.Remove(envelope.Number, out PendingProposal? pending);

            // If they stayed until the next tick, the garbage collector would have to move their bytes.
            while (_byAge.TryPeek(out PendingProposal? oldest) && !_byNumber.ContainsKey(oldest.Number)) _byAge.Dequeue();
            return pending;
        }
    }

    public void Fail(PendingProposal pending, ConsensusException failure)
    {
        lock (_lock) _byNumber.Remove(pending.Number);
        pending.Fail(failure);
    }

    public void Forget(PendingProposal pending)
    {
        lock (_lock) _byNumber.Remove(pending.Number);
    }

    /// <summary>
    /// The proposals that can no longer be applied, now that an entry of a later term has been: they were sent to leaders of earlier terms,
    /// whose entries all come before it. They may be proposed again. Each is returned only once until it has been sent again.
    /// </summary>
    public PendingProposal[] LostBefore(ulong term)
    {
        lock (_lock)
        {
            PendingProposal[] lost = [.. _byNumber.Values.Where(p => p.SentTo != 0 && p.SentTerm < term)];
            foreach (PendingProposal pending in lost) pending.SentTerm = ulong.MaxValue;
            return lost;
        }
    }

    /// <summary>
    /// A snapshot was installed: it may include proposals that were already sent, which then were applied without being noticed here.
    /// </summary>
    public void FailSent()
    {
        PendingProposal[] given;
        lock (_lock) given = [.. _byNumber.Values.Where(p => p.SentTo != 0)];
        foreach (PendingProposal pending in given) Fail(pending, Failures.TimedOut(pending.SentTo, 0));
    }

    /// <summary>Fails what has waited too long.</summary>
    /// <param name="extraTime">What slow disks add to the timeout.</param>
    public void Expire(ulong leader, TimeSpan extraTime)
    {
        while (true)
        {
            PendingProposal? oldest;
            lock (_lock)
            {
                if (!_byAge.TryPeek(out oldest)) return;
                bool waiting = _byNumber.ContainsKey(oldest.Number);
                if (waiting && time.GetElapsedTime(oldest.StartedAt) < timeout + extraTime) return;
                _byAge.Dequeue();
                if (!waiting) continue;
            }

            Fail(oldest, Failures.TimedOut(oldest.SentTo, leader));
        }
    }

    /// <summary>Fails everything, now and in the future.</summary>
    public void Close()
    {
        PendingProposal[] all;
        lock (_lock)
        {
            _closed = true;
            all = [.. _byNumber.Values];
            _byNumber.Clear();
        }

        foreach (PendingProposal pending in all) pending.Fail(Failures.Stopped());
    }
}
