using System.Collections.Immutable;
using System.Net;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>Name servers that give the same answers. Responses are cached for each instance separately.</summary>
internal sealed class Upstream(IReadOnlyList<IPEndPoint> servers)
{
    private IReadOnlyList<IPEndPoint> _servers = servers;

    /// <summary>In the order in which they are asked.</summary>
    public IReadOnlyList<IPEndPoint> Servers => _servers;

    public void Remove(IPEndPoint server) => ImmutableInterlocked.Update(ref _servers, all => [.. all.Where(s => !s.Equals(server))]);

    public void MoveToEnd(IPEndPoint server) => ImmutableInterlocked.Update(ref _servers, all => [.. all.OrderBy(s => s.Equals(server))]);
}
