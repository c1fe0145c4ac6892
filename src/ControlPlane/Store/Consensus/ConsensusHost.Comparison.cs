using MiniKube.ControlPlane.Store.Consensus.Peers;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>How the members compare: which protocol versions they speak, and whether they hold the same data.</summary>
public sealed partial class ConsensusHost
{
    ProtocolRange IPeerComparison.Protocol => _peers.Protocol;

    int IPeerComparison.ClusterProtocol => Members.Members
        .Select(m => m.Id == MemberId ? _peers.Protocol.Highest : _peers.ProtocolOf(m.Id)?.Highest ?? _peers.Protocol.Lowest)
        .Append(_peers.Protocol.Highest).Min();

    Task IPeerComparison.Replayed => _applier.Replayed;

    TimeSpan IPeerComparison.AnswerTimeout =>
        5 * TimeSpan.FromSeconds(Math.Max(1, _options.TickInterval.TotalSeconds * _options.ElectionTicks));

    Task<HistoryHash?> IPeerComparison.HashOfAsync(ulong memberId, long revision, CancellationToken cancellationToken) =>
        _peers.HashAsync(memberId, revision, cancellationToken);

    async Task<HistoryHash?> IPeerReports.HashAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            return _machine is IHashedState state ? await state.HashAsync(revision, cancellationToken) : null;
        }
        catch (InvalidDataException)
        {
            return HistoryHash.Damaged;
        }
    }
}
