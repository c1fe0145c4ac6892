namespace MiniKube.Addons.Dns.Wire;

/// <summary>What is known about a question.</summary>
public sealed record Answer(ResponseCode Code, IReadOnlyList<DnsRecord> Records)
{
    /// <summary>Explains an empty answer: how long the client may remember that there is nothing.</summary>
    public DnsRecord? Authority { get; init; }

    /// <summary>The addresses of the names in the answer. Left out if they do not fit.</summary>
    public IReadOnlyList<DnsRecord> Additional { get; init; } = [];

    /// <summary>Of all records, in seconds. Null for that of the cluster's names.</summary>
    public uint? Ttl { get; init; }

    /// <summary>A name outside the cluster that the last record leads to. Its addresses are still missing.</summary>
    public string? ExternalTarget { get; init; }
}
