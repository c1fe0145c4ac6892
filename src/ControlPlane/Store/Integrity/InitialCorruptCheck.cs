using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Membership;

namespace MiniKube.ControlPlane.Store.Integrity;

/// <summary>
/// <c>--experimental-initial-corrupt-check</c>: before a member serves requests, it compares its keys with the other members', and does not
/// start if it is the one that differs. As in etcd, members that do not answer in time are skipped.
/// </summary>
internal sealed class InitialCorruptCheck(IConsensus consensus, IPeerComparison peers, IHashedState state, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <exception cref="InvalidDataException">This member's data differs from the others'.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(CheckTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await peers.Replayed.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        var own = await state.HashAsync(0, cancellationToken) ?? throw new InvalidDataException("cannot read this member's keys");
        var others = consensus.Members.Members.Where(m => m.Id != consensus.MemberId).ToArray();
        if (others.Length == 0 || own.Revision <= 1) return;
        var answers = await Task.WhenAll(others.Select(m => AskAsync(m, own.Revision, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        var found = CopyComparison.Of(own, others.Zip(answers));
        if (found.Unknown.Count > 0) IntegrityLog.NotCompared(log, own.Revision, CopyComparison.Names(found.Unknown));
        if (found.IsOutvoted)
            throw new InvalidDataException(
                $"found data inconsistency with peers: at revision {own.Revision} this member's keys differ from those of {CopyComparison.Names(found.Differing)}");
        if (found.Differing.Count == 0) IntegrityLog.Same(log, own.Revision, found.Agreeing.Count);
        else if (found.IsConfirmed) IntegrityLog.OtherDiffers(log, CopyComparison.Names(found.Differing), own.Revision);
        else IntegrityLog.Undecided(log, CopyComparison.Names(found.Differing), own.Revision);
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
