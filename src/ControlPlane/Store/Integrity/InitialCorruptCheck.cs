using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.ControlPlane.Store.Integrity;

/// <summary>
/// <c>--experimental-initial-corrupt-check</c>: before a member serves requests, it compares its keys with the other members', and does not
/// start if it is the one that differs.
/// </summary>
internal sealed class InitialCorruptCheck(IConsensus consensus, IPeerComparison peers, IHashedState state, TimeProvider time, ILogger log)
{
    /// <exception cref="InvalidDataException">This member's data differs from the others'.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(peers.AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await peers.Replayed.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (await new PeerHashes(consensus, peers, state, time, log).CompareAsync(cancellationToken) is not var (revision, found)) return;
        if (found.IsOutvoted)
            throw new InvalidDataException(
                $"found data inconsistency with peers: at revision {revision} "
                + $"this member's keys differ from those of {CopyComparison.Names(found.Differing)}");
        if (found.Differing.Count == 0) IntegrityLog.Same(log, revision, found.Agreeing.Count);
        else if (found.IsConfirmed) IntegrityLog.OtherDiffers(log, CopyComparison.Names(found.Differing), revision);
        else IntegrityLog.Undecided(log, CopyComparison.Names(found.Differing), revision);
    }
}
