using Etcdserverpb;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.State;

namespace MiniKube.ControlPlane.Store.Integrity;

/// <summary>
/// <c>--experimental-corrupt-check-time</c>: the leader periodically compares its keys with the other members'. It raises the CORRUPT
/// alarm, which ends writes, for members that differ from the majority, which can be the leader itself. Without a majority it raises the
/// alarm for member 0, like etcd.
/// </summary>
internal sealed class PeriodicCorruptCheck(TimeSpan pause, StoreParts parts, TimeProvider time, ILogger log)
{
    /// <summary>Returns immediately if the check is disabled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (pause <= TimeSpan.Zero || parts.Consensus is not IPeerComparison peers) return;
        using var timer = new PeriodicTimer(pause, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (!parts.Consensus.Leader.IsLeader) continue;
            try
            {
                await CheckAsync(peers, cancellationToken);
            }
            catch (ConsensusException e)
            {
                IntegrityLog.CheckFailed(log, e);
            }
        }
    }

    internal async Task CheckAsync(IPeerComparison peers, CancellationToken cancellationToken)
    {
        await parts.Consensus.ReadIndexAsync(cancellationToken);
        try
        {
            await CompareAsync(peers, cancellationToken);
        }
        catch (InvalidDataException)
        {
            // This member has lost a value, whatever the others have.
            await BlameAsync(parts.Consensus.MemberId, parts.State.View.Revision, cancellationToken);
        }
    }

    private async Task CompareAsync(IPeerComparison peers, CancellationToken cancellationToken)
    {
        var hashes = new PeerHashes(parts.Consensus, peers, parts.State, time, log);
        if (await hashes.CompareAsync(cancellationToken) is not var (revision, found) || found.Differing.Count == 0) return;
        if (found.IsOutvoted) await BlameAsync(parts.Consensus.MemberId, revision, cancellationToken);
        else if (found.IsConfirmed) foreach (var member in found.Differing) await BlameAsync(member.Id, revision, cancellationToken);
        else if (!parts.State.Alarms.IsRaised(AlarmType.Corrupt))
        {
            IntegrityLog.Undecided(log, CopyComparison.Names(found.Differing), revision);
            await RaiseAsync(0, cancellationToken);
        }
    }

    private async Task BlameAsync(ulong member, long revision, CancellationToken cancellationToken)
    {
        if (parts.State.Alarms.All.Any(a => a.MemberID == member && a.Alarm == AlarmType.Corrupt)) return;
        IntegrityLog.Corrupt(log, member.ToString("x", System.Globalization.CultureInfo.InvariantCulture), revision);
        await RaiseAsync(member, cancellationToken);
    }

    private async Task RaiseAsync(ulong member, CancellationToken cancellationToken)
    {
        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = member, Alarm = AlarmType.Corrupt };
        await parts.Consensus.ProposeAsync(StoreCommand.Encode(alarm, Caller.Store), cancellationToken);
    }
}
