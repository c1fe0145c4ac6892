namespace MiniKube.Machinery.Raft;

/// <summary>Accepting proposals, here or on the leader, and handing over leadership.</summary>
public sealed partial class RaftNode
{
    private readonly List<Entry> _forwarded = [];
    private long _uncommittedBytes;
    private ulong _transferTarget;

    /// <summary>The tick at which the attempt to hand over leadership ends.</summary>
    private ulong _transferEnd;

    /// <summary>
    /// Number of messages with proposals since the leader was heard from or a tick passed. Above a limit, further proposals wait and are
    /// sent together.
    /// </summary>
    private int _forwards;

    private bool HasForwards => _forwarded.Count > 0 && (_forwards < _config.MaxForwards || Leader == 0);

    /// <summary>
    /// Appends a request to the log, or forwards it to the leader. All proposals made before the next <see cref="Ready"/> share one append,
    /// one sync and one message per follower. The bytes must not change afterwards.
    /// </summary>
    public ProposeOutcome Propose(ReadOnlyMemory<byte> data) => Propose(EntryType.Normal, data);

    /// <summary>Proposes a change of the configuration. There can be only one at a time.</summary>
    public ProposeOutcome ProposeConfChange(ConfChange change) => Propose(EntryType.ConfChange, change.Encode());

    /// <summary>
    /// Starts handing leadership to a voter. A follower forwards the request to the leader. The attempt ends after an election timeout.
    /// </summary>
    public void TransferLeadership(ulong target)
    {
        if (Role != RaftRole.Leader)
        {
            if (Leader != 0) Send(new Message { Type = MessageType.TransferLeader, From = target, To = Leader });
            return;
        }

        if (target == Id || target == _transferTarget || !_tracker.IsVoter(target)) return;
        if (_tracker.Find(target) is not { } progress) return;
        _transferTarget = target;
        _transferEnd = _now + (ulong)(_config.ElectionTicks + ExtraTransferTicks);
        _electionElapsed = 0;
        if (progress.Match == _log.LastIndex) SendTimeoutNow(target);
        else TrySendAppend(progress, sendEmpty: true);
    }

    private ProposeOutcome Propose(EntryType type, ReadOnlyMemory<byte> data)
    {
        if (Role == RaftRole.Leader) return ProposeAsLeader(type, data);
        if (Leader == 0) return ProposeOutcome.NoLeader;
        _forwarded.Add(new Entry(0, 0, type, data));
        return ProposeOutcome.Accepted;
    }

    private ProposeOutcome ProposeAsLeader(EntryType type, ReadOnlyMemory<byte> data)
    {
        if (!_tracker.IsVoter(Id)) return ProposeOutcome.NoLeader;
        if (_transferTarget != 0) return ProposeOutcome.Transferring;
        if (_uncommittedBytes > 0 && _uncommittedBytes + data.Length > _config.MaxUncommittedBytes) return ProposeOutcome.Overloaded;
        if (type == EntryType.ConfChange && !AcceptsConfChange(data)) return ProposeOutcome.ConfChangeRefused;
        _uncommittedBytes += data.Length;
        AppendOwn(type, data);
        if (type == EntryType.ConfChange) _pendingConfIndex = _log.LastIndex;
        return ProposeOutcome.Accepted;
    }

    /// <summary>
    /// Accepts proposals of another member only if they were sent to the leader of this term. Once an entry of a later term is applied, the
    /// proposer therefore knows which proposals are lost, and can repeat them without the risk of applying them twice.
    /// </summary>
    private void TakeForwarded(Message message)
    {
        if (Role != RaftRole.Leader || message.LogTerm != Term) return;
        foreach (Entry entry in message.Entries.Span) ProposeAsLeader(entry.Type, entry.Data);
    }

    private void AppendOwn(EntryType type, ReadOnlyMemory<byte> data) => _log.Append(new Entry(Term, _log.LastIndex + 1, type, data));

    private void SendTimeoutNow(ulong target) =>
        Send(new Message { Type = MessageType.TimeoutNow, From = Id, To = target, Term = Term });

    private void FlushForwarded()
    {
        if (!HasForwards) return;
        _forwards++;
        if (Leader != 0)
        {
            int sent = 0;
            while (sent < _forwarded.Count) sent += SendForwarded(sent);
        }

        _forwarded.Clear();
    }

    /// <summary>Sends as many proposals as fit into one message, but at least one. Returns their number.</summary>
    private int SendForwarded(int first)
    {
        int end = first + 1;
        long bytes = _forwarded[first].Size;
        while (end < _forwarded.Count && bytes + _forwarded[end].Size <= _config.MaxMessageBytes) bytes += _forwarded[end++].Size;
        Entry[] entries = [.. _forwarded[first..end]];
        Send(new Message { Type = MessageType.Propose, From = Id, To = Leader, LogTerm = Term, Entries = entries });
        return entries.Length;
    }
}
