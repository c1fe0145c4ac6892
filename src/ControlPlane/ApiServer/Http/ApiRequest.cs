using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Http;

/// <summary>One authenticated and authorized request for a resource.</summary>
/// <param name="Body">The complete body; empty for reads, and for subresources that read the stream themselves.</param>
public sealed record ApiRequest(HttpContext Http, RequestInfo Info, RequestContext Context, byte[] Body)
{
    /// <summary>The seats of the request; null if it has none.</summary>
    public AdmittedRequest? Admitted { get; init; }

    /// <summary>The only fields that this list or watch may return; null for all.</summary>
    public Projection? Projection { get; init; }

    /// <summary>The authorizer and the attributes that it allowed; null if a watch need not be authorized again.</summary>
    public (IAuthorizer Authorizer, AuthorizationAttributes Attributes)? Authorization { get; init; }

    public ResourceDescriptor Resource => Context.Resource;

    public GroupResource ResourceName => Resource.Type.GroupResource;

    public CancellationToken Aborted => Http.RequestAborted;

    public async ValueTask<bool> IsStillAllowedAsync(CancellationToken cancellationToken) =>
        Authorization is not var (authorizer, attributes) || (await authorizer.AuthorizeAsync(attributes, cancellationToken)).IsAllowed;

    /// <summary>Releases the request's seats while it waits for a condition that the client controls, such as a future revision.</summary>
    public ValueTask ParkUntilAsync(ValueTask happened) =>
        happened.IsCompleted || Admitted is null ? happened : new(Admitted.ParkUntilAsync(happened.AsTask(), Aborted));

    /// <summary>The response format. <paramref name="forms"/>: Table and PartialObjectMetadata are available.</summary>
    /// <exception cref="StatusException">406: the client accepts no format that this server supports.</exception>
    public ResponseFormat Format(bool forms) =>
        AcceptHeader.Negotiate(Http.Request.Headers.Accept, WantsPretty, forms, HasProtobuf)
            ?? throw ApiErrors.NotAcceptable(AcceptHeader.Served(HasProtobuf));

    /// <summary>Whether a get, list or watch of metadata asks for it as it is stored. A conversion webhook can change only labels and
    /// annotations, so clients that ignore these need not depend on it.</summary>
    public bool SkipsConversion(ResponseFormat format) =>
        format.Form == ObjectForm.PartialMetadata && ListQuery.Flag(Http.Request.Query, "skipConversion");

    /// <summary>Custom resources have no field numbers.</summary>
    private bool HasProtobuf => !Resource.Schema.IsStructural;

    private bool WantsPretty
    {
        get
        {
            if (Http.Request.Query.ContainsKey("pretty"))
                return ListQuery.Text(Http.Request.Query, "pretty") is not ("0" or "false");
            string agent = Context.UserAgent;
            return agent.StartsWith("curl", StringComparison.Ordinal) || agent.StartsWith("Wget", StringComparison.Ordinal)
                || agent.StartsWith("Mozilla", StringComparison.Ordinal);
        }
    }
}
