namespace MiniKube.Machinery.Client.LeaderElection;

/// <summary>The Lease, this candidate, and the times of the election.</summary>
public sealed record LeaderElectionOptions
{
    /// <summary>Has the usual duration in seconds, while a Lease has the <see cref="LoneLeaseDuration"/>.</summary>
    public const string LoneAnnotation = "mk.dev/usual-lease-duration";

    public string Namespace { get; init; } = "kube-system";

    public required string Name { get; init; }

    /// <summary>Unique among the candidates: host name and a random part.</summary>
    public required string Identity { get; init; }

    /// <summary>How long other candidates wait after the last renewal that they saw.</summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long the leader tries to renew before it gives up.</summary>
    public TimeSpan RenewDeadline { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan RetryPeriod { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>If this is at least twice <see cref="LeaseDuration"/>, a leader without a rival takes the Lease for this long. Between its
    /// renewals it only reads the Lease, which costs the store no write. A candidate of this library shortens the Lease when it starts to
    /// wait, so it takes over as quickly as usual. Any other candidate waits for the whole duration.</summary>
    public TimeSpan LoneLeaseDuration { get; init; }

    /// <summary>Whether a leader that is cancelled releases the Lease.</summary>
    public bool ReleaseOnCancel { get; init; } = true;

    /// <exception cref="ArgumentException">The durations contradict each other.</exception>
    public void Validate()
    {
        if (LeaseDuration <= RenewDeadline) throw new ArgumentException("leaseDuration must be greater than renewDeadline");
        if (RenewDeadline <= RetryPeriod * 1.2) throw new ArgumentException("renewDeadline must be greater than retryPeriod*JitterFactor");
        if (LeaseDuration < TimeSpan.FromSeconds(1)) throw new ArgumentException("leaseDuration must be at least a second");
        if (RetryPeriod <= TimeSpan.Zero) throw new ArgumentException("retryPeriod must be greater than zero");
    }
}
