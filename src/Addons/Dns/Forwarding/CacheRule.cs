namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>How long forwarded responses are used, as CoreDNS's <c>cache</c> sets it.</summary>
/// <param name="MaxAge">For responses with an answer.</param>
/// <param name="MaxAgeOfDenials">For the others.</param>
internal sealed record CacheRule(TimeSpan MaxAge, TimeSpan MaxAgeOfDenials)
{
    /// <summary>That of a cluster of kubeadm.</summary>
    public static CacheRule Default { get; } = new(TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(30));

    public static CacheRule Off { get; } = new(TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>For how long after its end a response is still given, while a new one is asked for.</summary>
    public TimeSpan StaleFor { get; init; }

    /// <summary>Whether such a response is given only after the name servers have failed.</summary>
    public bool VerifiesStale { get; init; }

    public TimeSpan LifetimeOf(CachedResponse response) =>
        TimeSpan.FromTicks(Math.Min(response.Lifetime.Ticks, (response.IsDenial ? MaxAgeOfDenials : MaxAge).Ticks));
}
