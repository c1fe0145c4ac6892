using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>A kind that is not stored: its objects are computed from the request and the state of the server. The verbs of the descriptor
/// determine which methods are called. Objects are already decoded, defaulted, validated by schema and admitted; results carry kind and
/// apiVersion.</summary>
public abstract class VirtualResource
{
    public virtual ValueTask<ApiObject> CreateAsync(RequestContext context, ApiObject obj, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{context.Resource.Resource}: create");

    /// <summary>Null for 404.</summary>
    public virtual ValueTask<ApiObject?> GetAsync(RequestContext context, string name, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{context.Resource.Resource}: get");

    public virtual ValueTask<IReadOnlyList<ApiObject>> ListAsync(RequestContext context, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{context.Resource.Resource}: list");
}
