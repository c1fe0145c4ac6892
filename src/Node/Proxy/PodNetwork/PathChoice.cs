namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Why a node uses the tunnel to another one, apart from a request of that node. Pure.</summary>
/// <param name="IsPublished">The annotations of either Node ask for the tunnel, so both ends can know it.</param>
/// <param name="Requests">The peer may not know that this node uses the tunnel, and has to be told.</param>
internal readonly record struct PathChoice(bool IsPublished, bool Requests)
{
    public bool UsesTunnel => IsPublished || Requests;

    /// <param name="flag">The proxy's <c>--pod-network</c>, which applies while its Node names no pod network.</param>
    public static PathChoice Between(TunnelEnd self, TunnelEnd peer, bool areNeighbors, string flag)
    {
        var isPublished = self.NeedsTunnel || peer.NeedsTunnel;
        // A Node has no annotations until its agent has written them.
        return new PathChoice(isPublished,
            !areNeighbors || (self.PodNetwork is null && flag == "vxlan") || (isPublished && peer.PodNetwork is null));
    }
}
