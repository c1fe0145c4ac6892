using System.Globalization;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// A slow disk delays its own member, not the cluster: the member stands for election later, and hands leadership over when its disk
/// stalls.
/// </summary>
internal sealed partial class CoreLoop
{
    /// <summary>How many additional election timeouts a member with a slow disk waits at most.</summary>
    private const int MaxExtraElectionTimeouts = 5;

    /// <summary>Election timeouts between two handovers because of the disk: if all disks stall, leadership need not move around.</summary>
    private const int HandOverInterval = 10;

    private int _ticksToNextHandOver;

    /// <summary>Why this member is handing leadership over; null once another member leads, or did not take over in time.</summary>
    private string? _handOverReason;
    private int _handOverTicksLeft;

    private void CheckDiskPace(int ticks)
    {
        DiskPace pace = _disk.Pace;
        _core.ExtraElectionTicks = pace.ExtraElectionTicks(_options.TickInterval, _options.ElectionTicks * MaxExtraElectionTimeouts);
        _ticksToNextHandOver = Math.Max(0, _ticksToNextHandOver - ticks);
        TimeSpan stall = pace.Stall;
        if (_core.Role != RaftRole.Leader || _ticksToNextHandOver > 0 || stall < _options.TickInterval * _options.ElectionTicks) return;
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
        (_handOverReason, _handOverTicksLeft) = (reason, _options.ElectionTicks * 2);
        _core.TransferLeadership(target);
    }
}
