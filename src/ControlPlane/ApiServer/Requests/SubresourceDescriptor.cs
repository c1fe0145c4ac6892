using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>How the server serves one subresource. Without a handler it is generic: <c>scale</c> uses <see cref="Scale"/>; any other
/// name is a view of the whole parent object, written through the strategy's <c>PrepareForSubresourceUpdate</c> (status
/// included).</summary>
public sealed record SubresourceDescriptor(SubresourceType Type)
{
    public string Name => Type.Name;

    public IReadOnlyList<string> Verbs => Type.Verbs;

    public ISubresourceHandler? Handler { get; init; }

    public ScalePaths? Scale { get; init; }

    /// <summary>
    /// Writes through this view may change labels, annotations, finalizers and owners too. Elsewhere metadata stays as it is.
    /// </summary>
    public bool ChangesMetadata { get; init; }
}

/// <summary>Where a kind keeps what Scale shows. Paths are member names below the root. <c>Selector</c> points at a label
/// selector object or at a plain map of labels; it is shown in string form.</summary>
public sealed record ScalePaths
{
    public string[] SpecReplicas { get; init; } = ["spec", "replicas"];

    public string[] StatusReplicas { get; init; } = ["status", "replicas"];

    public string[] Selector { get; init; } = ["spec", "selector"];

    /// <summary>The <see cref="SpecReplicas"/> of each API version; null if all versions have the same.</summary>
    public IReadOnlyDictionary<string, string[]>? Versions { get; init; }

    public string[]? SpecReplicasIn(string apiVersion) => Versions is null ? SpecReplicas : Versions.GetValueOrDefault(apiVersion);
}

/// <summary>Serves a subresource that is not a plain view of its parent. Called after authentication, authorization, decoding and
/// admission; may throw <c>StatusException</c>.</summary>
public interface ISubresourceHandler
{
    /// <summary>Whether the body asks for a dry run. It is checked before admission, so that a webhook cannot undo it.</summary>
    bool IsDryRun(ApiObject body) => false;

    /// <summary>Fills in what the handler would assume, so that validating admission sees it.</summary>
    void Prepare(RequestContext context, ApiObject body)
    {
    }

    ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken);
}

/// <summary>What a handler gets. <c>Body</c> is the decoded, defaulted object of a create or update with a schema of its own, else null:
/// a streaming handler reads <c>Http.Request</c> itself.</summary>
public sealed record SubresourceRequest(
    RequestContext Context, ResourceDescriptor Resource, SubresourceDescriptor Subresource, HttpContext Http, ApiObject? Body);

/// <summary>Either an object to answer with, or nothing because the handler has written the response.</summary>
public readonly record struct SubresourceResult(int StatusCode, ApiObject? Body)
{
    /// <summary>The handler has written the response itself.</summary>
    public static SubresourceResult Responded => default;

    public static SubresourceResult Ok(ApiObject body) => new(StatusCodes.Status200OK, body);

    public static SubresourceResult Created(ApiObject body) => new(StatusCodes.Status201Created, body);

    /// <summary>The <c>Status: Success</c> object that binding and eviction answer with.</summary>
    public static SubresourceResult Success(int code = StatusCodes.Status201Created) =>
        new(code, ApiObject.Of(
            new Status { Kind = "Status", ApiVersion = "v1", Metadata = new ListMeta(), StatusValue = "Success", Code = code }));
}
