using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>Permissions that a request needs in addition to its own verb.</summary>
public static class Permission
{
    /// <summary>Requires that the user may also use another verb on the object of the request.</summary>
    /// <exception cref="StatusException">403.</exception>
    public static async ValueTask DemandAsync(this IAuthorizer authorizer, string verb, RequestContext c,
        CancellationToken cancellationToken)
    {
        var question = new AuthorizationAttributes
        {
            User = c.User,
            Verb = verb,
            IsResourceRequest = true,
            Group = c.Resource.Group,
            Version = c.Resource.Version,
            Resource = c.Resource.Resource,
            Subresource = c.Subresource,
            Namespace = c.Namespace,
            Name = c.Name,
        };
        var decision = await authorizer.AuthorizeAsync(question, cancellationToken);
        if (!decision.IsAllowed) throw Refusals.Forbidden(question, decision.Reason);
    }
}
