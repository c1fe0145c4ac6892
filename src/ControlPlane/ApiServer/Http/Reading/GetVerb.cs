using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>GET of one object.</summary>
public sealed class GetVerb(CacheSet caches)
{
    public async Task HandleAsync(ApiRequest request)
    {
        ResponseFormat format = request.Format(forms: true);
        if (ListQuery.Flag(request.Http.Request.Query, "export"))
            throw ApiErrors.BadRequest("the export parameter, deprecated since v1.14, is no longer supported");
        StoredObject found = await FindAsync(request, request.SkipsConversion(format));
        await ObjectResponse.WriteAsync(request, StatusCodes.Status200OK, found.Json, format);
    }

    /// <summary>The object, as fresh as <c>?resourceVersion=</c> requires: if unset, the latest; if 0, any version.</summary>
    /// <exception cref="StatusException">404, 503, 504.</exception>
    public async ValueTask<StoredObject> FindAsync(ApiRequest request, bool skipsConversion = false)
    {
        KindCache cache = caches.For(request.Resource);
        string version = ListQuery.Text(request.Http.Request.Query, "resourceVersion");
        string? stale = await FreshenAsync(request, cache, version);
        var (ns, name) = (request.Context.Namespace, request.Context.Name);
        if (cache.Snapshot().Find(ns, name) is { } found)
        {
            await found.LoadAsync().WaitAsync(request.Aborted);
            return skipsConversion ? found : await request.Resource.ToServedAfreshAsync(found, sharesGrown: true, request.Aborted);
        }
        // A client that learns that an object does not exist may delete its dependents.
        if (stale is not null)
            throw CacheSet.Unconfirmed(stale);
        if (await cache.IsLeftOutAsync(ns, name, request.Aborted))
            throw ApiErrors.InternalError($"{request.ResourceName} \"{name}\" is stored but cannot be read");
        throw ApiErrors.NotFound(request.ResourceName, name);
    }

    /// <returns>Null, or the reason why the cache could not be confirmed to be current.</returns>
    private async ValueTask<string?> FreshenAsync(ApiRequest request, KindCache cache, string version)
    {
        if (version.Length > 0)
        {
            await request.ParkUntilAsync(caches.ReachAsync(cache, ListQuery.ParseRevision(version), request.Aborted));
            return null;
        }
        string? reason = await caches.CatchUpAsync(cache, request.Aborted);
        if (reason is not null)
            UnconfirmedReads.WarnOrRefuse(request.Context, caches, reason);
        return reason;
    }
}
