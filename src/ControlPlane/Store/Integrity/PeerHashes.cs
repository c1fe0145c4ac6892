using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Membership;

namespace MiniKube.ControlPlane.Store.Integrity;

/// <summary>Asks the other members for the hashes of their keys. As in etcd, members that do not answer in time are skipped.</summary>
internal sealed class PeerHashes(IConsensus consensus, IPeerComparison peers, IHashedState state, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Compares the keys at this member's newest revision; null if there are no other members or nothing was written.</summary>
    /// <exception cref="InvalidDataException">One of this member's values is missing.</exception>
    public async Task<(long Revision, CopyComparison Found)?> CompareAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        HistoryHash? own = null;
        while (own is null) own = await state.HashAsync(0, cancellationToken); // null if a snapshot was installed meanwhile
        var others = consensus.Members.Members.Where(m => m.Id != consensus.MemberId).ToArray();
        if (others.Length == 0 || own.Revision <= 1) return null;

        // The others have to read all their values too.
        using var timeout = new CancellationTokenSource(peers.AnswerTimeout + (2 * time.GetElapsedTime(began)), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var answers = await Task.WhenAll(others.Select(m => AskAsync(m, own.Revision, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        var found = CopyComparison.Of(own, others.Zip(answers));
        if (found.Unknown.Count > 0) IntegrityLog.NotCompared(log, own.Revision, CopyComparison.Names(found.Unknown));
        return (own.Revision, found);
    }

    /// <summary>Asks until the member answers or time is up.</summary>
    private async Task<HistoryHash?> AskAsync(Member member, long revision, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                if (await peers.HashOfAsync(member.Id, revision, cancellationToken) is { } hash) return hash;
                await Task.Delay(RetryInterval, time, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
