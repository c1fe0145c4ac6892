namespace MiniKube.Node.Proxy.Services;

/// <summary>Which endpoints a port's traffic may use. <see cref="Cluster"/> serves policy Cluster, <see cref="Local"/> policy Local;
/// each falls back to endpoints that are terminating but still serving when none is ready.</summary>
public sealed record EndpointSelection(IReadOnlyList<EndpointInfo> Cluster, IReadOnlyList<EndpointInfo> Local, bool HasAny)
{
    /// <summary>Every endpoint that any chain of this port can reach, without repetition.</summary>
    public IReadOnlyList<EndpointInfo> Reachable { get; } = [.. Cluster.Union(Local)];

    public static EndpointSelection For(ServicePortState port)
    {
        var any = Usable(port.Endpoints);

        // Hints apply only to ready endpoints.
        var near = any is [{ Ready: true }, ..] ? Near(any, e => e.ForNode) ?? Near(any, e => e.ForZone) : null;
        return new EndpointSelection(
            port.UsesClusterEndpoints ? near ?? any : [],
            port.UsesLocalEndpoints ? Usable([.. port.Endpoints.Where(e => e.IsLocal)]) : [],
            any.Count > 0);
    }

    /// <summary>The endpoints that prefer clients here. Null if there are none, or if an endpoint has no preference: it may be near,
    /// too.</summary>
    private static IReadOnlyList<EndpointInfo>? Near(IReadOnlyList<EndpointInfo> endpoints, Func<EndpointInfo, bool?> isNear)
    {
        EndpointInfo[] near = [.. endpoints.Where(e => isNear(e) == true)];
        return near.Length == 0 || endpoints.Any(e => isNear(e) is null) ? null : near;
    }

    private static IReadOnlyList<EndpointInfo> Usable(IReadOnlyList<EndpointInfo> endpoints)
    {
        EndpointInfo[] ready = [.. endpoints.Where(e => e.Ready)];
        return ready.Length > 0 ? ready : [.. endpoints.Where(e => e.IsServingTerminating)];
    }
}
