using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>Decides who gets an answer from a cache that the store cannot confirm. The rest of the cluster may have gone on without this
/// server. People see the warning; programs ignore it, and would stop pods or delete volumes because of old data.</summary>
internal static class UnconfirmedReads
{
    /// <summary>Adds the warning to the response, or refuses the request.</summary>
    /// <param name="reason">Why the cache could not be confirmed.</param>
    /// <exception cref="StatusException">503: the user is not a person, the read selects objects to delete, or the store is known to have
    /// newer data.</exception>
    public static void WarnOrRefuse(RequestContext context, CacheSet caches, string reason)
    {
        // The names of nodes, service accounts and components all have this prefix.
        if (context.User.Name.StartsWith("system:", StringComparison.Ordinal) || context.Verb == "deletecollection" || caches.Feed.IsBehind)
        {
            // The cause is often a short election, so clients should try again.
            throw new StatusException(CacheSet.Unconfirmed(reason).Status with { Details = new() { RetryAfterSeconds = 1 } });
        }
        context.AddWarning($"{reason}; answered from the cache at revision {caches.Feed.Revision}, "
            + $"{Math.Max(1, (long)caches.Health.Silence.TotalSeconds)}s old");
    }
}
