namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>A member's hash of its keys with their history.</summary>
/// <param name="Revision">The revision up to which it was computed.</param>
/// <param name="CompactRevision">Hashes can be compared only if this is equal.</param>
/// <param name="NewestRevision">The member's revision at that moment.</param>
/// <param name="Hash">Equal for equal histories.</param>
public sealed record HistoryHash(long Revision, long CompactRevision, long NewestRevision, uint Hash)
{
    /// <summary>The answer of a member that cannot read one of its values.</summary>
    public static HistoryHash Damaged { get; } = new(-1, -1, -1, 0);
}

/// <summary>A state machine whose replicas can be compared. Thread-safe.</summary>
public interface IHashedState
{
    /// <summary>The hash up to a revision, 0 for the newest; null if that revision cannot be read here at the moment.</summary>
    /// <exception cref="InvalidDataException">A value is missing.</exception>
    Task<HistoryHash?> HashAsync(long revision, CancellationToken cancellationToken);
}

/// <summary>Compares this member with the others. Thread-safe.</summary>
internal interface IPeerComparison
{
    /// <summary>Versions of the peer protocol this member speaks.</summary>
    ProtocolRange Protocol { get; }

    /// <summary>
    /// The highest protocol version that every member speaks. A member not heard from since this one started counts as the oldest.
    /// </summary>
    int ClusterProtocol { get; }

    /// <summary>Completes when everything that was known to be committed when this member stopped is applied again.</summary>
    Task Replayed { get; }

    /// <summary>How long a comparison waits for a member. It grows with the election timeout, which is raised on slow machines.</summary>
    TimeSpan AnswerTimeout { get; }

    /// <summary>Another member's hash; null if it cannot be reached or does not know.</summary>
    Task<HistoryHash?> HashOfAsync(ulong memberId, long revision, CancellationToken cancellationToken);
}
