using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The context of a resource request: the user, the target, and the services of the server.
/// Lives as long as the request. Not thread-safe, but the contexts that <see cref="For"/> returns can be used in parallel.</summary>
public sealed class RequestContext
{
    private readonly ResponseWarnings _warnings;

    public RequestContext() => (_warnings, Features) = (new(), new());

    [SetsRequiredMembers]
    private RequestContext(RequestContext from)
    {
        (User, Verb, Resource, Subresource, Namespace, Name) = (from.User, from.Verb, from.Resource, from.Subresource, from.Namespace,
            from.Name);
        (DryRun, FieldManager, UserAgent, Time, Objects, Writer) = (from.DryRun, from.FieldManager, from.UserAgent, from.Time,
            from.Objects, from.Writer);
        (Services, Cancellation, IsApply, IsStrict) = (from.Services, from.Cancellation, from.IsApply, from.IsStrict);
        HasGuards = from.HasGuards;
        Deadline = from.Deadline;
        (Features, Trace, _warnings) = (new(from.Features), from.Trace, from._warnings);
    }

    public required UserInfo User { get; init; }

    /// <summary>get, list, watch, create, update, patch, delete, deletecollection.</summary>
    public required string Verb { get; init; }

    public required ResourceDescriptor Resource { get; init; }

    /// <summary>Empty for the resource itself.</summary>
    public string Subresource { get; init; } = "";

    /// <summary>Empty for cluster-scoped resources and for all namespaces.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>Empty for collections; on create, filled once it is known.</summary>
    public string Name { get; set; } = "";

    public bool DryRun { get; init; }

    /// <summary>Whether the request is a server-side apply.</summary>
    public bool IsApply { get; init; }

    /// <summary>How a delete is to proceed; null for other verbs.</summary>
    public DeleteOptions? DeleteOptions { get; set; }

    /// <summary>The name under which managedFields records this write.</summary>
    public string FieldManager { get; init; } = "";

    public string UserAgent { get; init; } = "";

    public required TimeProvider Time { get; init; }

    /// <summary>Reads of any kind from the watch caches.</summary>
    public required IObjectReader Objects { get; init; }

    /// <summary>Writes by the server itself: strategy and schema apply, authorization and admission do not.</summary>
    public required IObjectWriter Writer { get; init; }

    /// <summary>All other services (token issuer, authorizer, options).</summary>
    public required IServiceProvider Services { get; init; }

    /// <summary>The feature gates of the server.</summary>
    public FeatureSet Gates => Services.GetService(typeof(FeatureSet)) as FeatureSet ?? FeatureSet.Default;

    public CancellationToken Cancellation { get; init; }

    /// <summary>Is cancelled at the request's deadline, but not when the client disconnects.</summary>
    public CancellationToken Deadline { get; init; }

    /// <summary>What the stages of the request have attached to it, such as its audit event. Derived contexts inherit it.</summary>
    public FeatureCollection Features { get; }

    /// <summary>Null if the request does not come from a client.</summary>
    internal RequestTrace? Trace { get; set; }

    /// <summary>Whether the few rules apply that MiniKube adds within checks of Kubernetes. See <c>--multi-tenant</c>.</summary>
    public bool IsStrict { get; init; } = true;

    /// <summary>Whether those of these rules apply that guard access in every cluster. See <c>--protections</c>.</summary>
    public bool HasGuards { get; init; } = true;

    /// <summary>The namespace as admission first saw it. A new object is stored only while that namespace is active.</summary>
    public Namespace? AdmittedNamespace { get; set; }

    /// <summary>Checks a later state of <see cref="AdmittedNamespace"/> (null if it is gone), and throws to refuse a new object.</summary>
    public Action<RequestContext, Namespace?>? ConfirmNamespace { get; set; }

    /// <summary>Whether a webhook or a policy has changed the incoming object.</summary>
    public bool IsMutated { get; set; }

    /// <summary>The uid of the pod that a node has been allowed to evict. Another pod may take its name before the eviction.</summary>
    public string? AdmittedUid { get; set; }

    /// <summary>What admission reserves until the object is written or refused. Null while nothing is being written.</summary>
    public ICollection<IDisposable>? Locks { get; private set; }

    /// <summary>The same request for a given object, with the resource itself instead of a subresource. Warnings are shared.</summary>
    public RequestContext For(string verb, string ns, string name) =>
        new(this) { Verb = verb, Subresource = "", Namespace = ns, Name = name };

    /// <summary>The same request as a dry run.</summary>
    public RequestContext AsDryRun() => new(this) { DryRun = true };

    /// <summary>The texts of the <c>Warning: 299</c> headers of the response.</summary>
    public IReadOnlyList<string> Warnings => _warnings.Texts;

    public void BeginWrite() => Locks = [];

    /// <summary>Releases what admission has reserved.</summary>
    public void EndWrite()
    {
        foreach (IDisposable held in Locks ?? [])
            held.Dispose();
        Locks = null;
    }

    public void AddWarning(string text) => _warnings.Add(text);
}
