using System.Collections.Immutable;
using System.Net;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>Name servers that give the same answers. Responses are cached for each instance separately.</summary>
internal sealed class Upstream(IReadOnlyList<IPEndPoint> servers)
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private IReadOnlyList<IPEndPoint> _servers = servers;
    private readonly Lock _gate = new();
    private long? _warnedAt;

    /// <summary>In the order in which they are asked.</summary>
    public IReadOnlyList<IPEndPoint> Servers => _servers;

    /// <summary>Null for UDP, with TCP for long responses.</summary>
    public INameServerClient? Client { get; init; }

    /// <summary>Whether each query asks the servers in a random order instead.</summary>
    public bool IsShuffled { get; init; }

    /// <summary>Whether to warn that none of the servers answers. True at most once a minute.</summary>
    public bool TakeWarning(TimeProvider time)
    {
        lock (_gate)
        {
            if (_warnedAt is { } last && time.GetElapsedTime(last) < WarningInterval) return false;
            _warnedAt = time.GetTimestamp();
            return true;
        }
    }

    public void Remove(IPEndPoint server) => ImmutableInterlocked.Update(ref _servers, all => [.. all.Where(s => !s.Equals(server))]);

    public void MoveToEnd(IPEndPoint server) => ImmutableInterlocked.Update(ref _servers, all => [.. all.OrderBy(s => s.Equals(server))]);
}
