using System.Globalization;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>A slow disk delays its own member, not the cluster: a leader whose disk stalls hands leadership over.</summary>
internal sealed partial class CoreLoop
{
    /// <summary>Election timeouts between two handovers because of the disk.</summary>
    private const int HandOverInterval = 10;

    private int _ticksToNextHandOver;

    /// <summary>Why this member is handing leadership over; null once another member leads, or did not take over in time.</summary>
    private string? _handOverReason;
    private int _handOverTicksLeft;

    private void CheckDiskPace(int ticks)
    {
        _ticksToNextHandOver = Math.Max(0, _ticksToNextHandOver - ticks);
        TimeSpan stall = _disk.Pace.Stall;
        if (_core.Role != RaftRole.Leader || _ticksToNextHandOver > 0 || !IsDiskBehindOthers(electionTimeouts: 1)) return;
        ulong successor = Successors.Best(_core.Status(), _options.Self.Id, except: []);
        if (successor == 0) return;
        _ticksToNextHandOver = _options.ElectionTicks * HandOverInterval;
        HandOver(successor, string.Create(CultureInfo.InvariantCulture, $"its disk has been stalled for {stall.TotalMilliseconds:0} ms"));
    }

    /// <summary>Forgets a handover that failed. Otherwise it would be reported as the reason for the next leader change.</summary>
    private void CheckHandOver(int ticks)
    {
        _handOverTicksLeft = Math.Max(0, _handOverTicksLeft - ticks);
        if (_handOverTicksLeft == 0) _handOverReason = null;
    }

    private void HandOver(ulong target, string reason)
    {
        (_handOverReason, _handOverTicksLeft) = (reason, (_options.ElectionTicks * 2) + _core.ExtraTransferTicks);
        _core.TransferLeadership(target);
    }
}
