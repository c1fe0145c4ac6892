using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Testing.Host.Faults;

/// <summary>Which requests count as a client's writes.</summary>
internal static class ClientWrites
{
    /// <summary>Whether a request is meant to change what is stored. Dry runs, reviews, tokens and streams to pods are not. The body must
    /// have been read.</summary>
    public static bool IsWrite(Exchange exchange) => RequestVerbs.IsWrite(exchange.Verb) && !exchange.IsLongRunning
        && exchange.Info is not ({ Group: "authentication.k8s.io" or "authorization.k8s.io" }
            or { Group: "", ResourceName: "serviceaccounts", Subresource: "token" })
        && !exchange.Http.Request.Query.ContainsKey("dryRun") && DeleteOptionsOf(exchange)?.DryRun is not { Count: > 0 };

    /// <summary>Whether a request is about Leases or Events, which clients write at times that have nothing to do with their work.
    /// </summary>
    public static bool IsRoutine(Exchange exchange) => exchange.Info
        is { Group: "coordination.k8s.io", ResourceName: "leases" } or { Group: "" or "events.k8s.io", ResourceName: "events" };

    /// <summary>Null for other verbs, and for options that the verb will refuse.</summary>
    public static DeleteOptions? DeleteOptionsOf(Exchange exchange)
    {
        if (exchange is not { Verb: "delete" or "deletecollection", Context: { } context }) return null;
        try
        {
            return DeleteOptionsBody.Read(new ApiRequest(exchange.Http, exchange.Info, context, exchange.Body));
        }
        catch (StatusException)
        {
            return null;
        }
    }
}
