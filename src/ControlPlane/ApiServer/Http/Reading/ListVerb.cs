using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>GET of a collection.</summary>
public sealed class ListVerb(CacheSet caches, Compactor compactor, IResponseTracker? readers)
{
    private const string ContinueExpired =
        "The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue "
            + "parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent "
            + "list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.";

    /// <summary>Null if each list encodes its objects itself.</summary>
    public IProtobufCache? Protobuf { get; init; }

    /// <summary>For a number of objects, how many pieces of their list are sent together.</summary>
    internal Func<int, int> PiecesPerSend { get; init; } = _ => 1;

    public async Task HandleAsync(ApiRequest request, ListQuery query)
    {
        ResponseFormat format = request.Format(forms: true);
        ListPage page = await PageAsync(request, query, request.SkipsConversion(format));
        page.CheckComplete(query);
        if (request.Projection is { } projection)
            page = page with { Items = [.. page.Items.Select(projection.Of)] };
        await SendAsync(request, format, page);
    }

    public async Task SendAsync(ApiRequest request, ResponseFormat format, ListPage page)
    {
        using IDisposable? tracked = readers?.Track(request, () => page.Items.Sum(o => o.Footprint));
        await ListResponse.WriteAsync(request, format, page, Protobuf, PiecesPerSend(page.Items.Count));
    }

    /// <summary>The requested objects, at one revision. The page can end early; see <see cref="ListPage.CheckComplete"/>.</summary>
    public async ValueTask<ListPage> PageAsync(ApiRequest request, ListQuery query, bool skipsConversion = false)
    {
        Selection.Check(query);
        ObjectFilter filter = Selection.Filter(request, query, skipsConversion);
        ListPage page = await FindAsync(request, query, filter);
        if (skipsConversion && !filter.NeedsConversion)
            return page;
        IReadOnlyList<StoredObject> served = await request.Resource.ToServedPrefixAsync(page.Items, request.Aborted);
        if (served.Count < page.Items.Count)
            page = page with { Continue = new ContinueToken(page.Revision, filter.After(served[^1])).Encode(), Remaining = null };
        return page with { Items = filter.NeedsConversion ? [.. served.Where(filter.MatchesConverted)] : served };
    }

    private async ValueTask<ListPage> FindAsync(ApiRequest request, ListQuery query, ObjectFilter filter)
    {
        KindCache cache = caches.For(request.Resource);
        if (query.Continue.Length > 0)
            return await ContinueAsync(request, cache, filter, query);
        if (query.IsExact)
            return await ExactAsync(request, cache, filter, query.Revision!.Value, null, query.PageSize);
        if (query.Revision is { } atLeast)
            await request.ParkUntilAsync(caches.ReachAsync(cache, atLeast, request.Aborted));
        else if (await caches.CatchUpAsync(cache, request.Aborted) is { } reason)
            UnconfirmedReads.WarnOrRefuse(request.Context, caches, reason);
        ObjectSnapshot snapshot = cache.Snapshot();
        return ListPage.Cut(filter, filter.CandidatesIn(snapshot), null, snapshot.Revision, query.PageSize);
    }

    private async ValueTask<ListPage> ContinueAsync(ApiRequest request, KindCache cache, ObjectFilter filter, ListQuery query)
    {
        var token = ContinueToken.Decode(query.Continue);
        if (query.ResourceVersion is not ("" or "0"))
            throw ApiErrors.BadRequest("specifying resource version is not allowed when using continue");
        if (token.Revision < 0)
        {
            if (await caches.CatchUpAsync(cache, request.Aborted) is { } reason)
                UnconfirmedReads.WarnOrRefuse(request.Context, caches, reason);
            ObjectSnapshot snapshot = cache.Snapshot();
            return ListPage.Cut(filter, filter.CandidatesIn(snapshot), token.Start, snapshot.Revision, query.PageSize);
        }
        try
        {
            if (token.Revision < compactor.Expired)
                throw ApiErrors.Expired(ContinueExpired);
            return await ExactAsync(request, cache, filter, token.Revision, token.Start, query.PageSize);
        }
        catch (StatusException e) when (e.IsExpired)
        {
            throw new StatusException(
                e.Status with
                {
                    Message = ContinueExpired,
                    Metadata = new ListMeta { Continue = (token with { Revision = -1 }).Encode() },
                }, e);
        }
    }

    private async ValueTask<ListPage> ExactAsync(ApiRequest request, KindCache cache, ObjectFilter filter, long revision, string? from,
        long limit)
    {
        await request.ParkUntilAsync(caches.ReachAsync(cache, revision, request.Aborted));
        long needed = filter.IsEverything ? limit : 0;
        PastObjects past = await cache.AtAsync(revision, filter.Namespace, from ?? "", needed, request.Aborted);
        return ListPage.Cut(filter, past.Items, from, revision, limit, past.Unread);
    }
}

/// <summary>A page of objects at one revision, and the token for the next page.</summary>
public sealed record ListPage(IReadOnlyList<StoredObject> Items, long Revision, string? Continue, long? Remaining)
{
    /// <summary>Fails if conversion ended the page early, but the client did not ask for pages.</summary>
    /// <exception cref="StatusException">410 if the query has a resourceVersion, so that informers retry with pages; otherwise 413.
    /// </exception>
    public void CheckComplete(ListQuery query)
    {
        const string Message = "the list is too large after conversion; use the limit parameter to request it in pages";
        if (Continue is not null && query.PageSize <= 0)
            throw query.Revision is null ? ApiErrors.RequestEntityTooLarge(Message) : ApiErrors.Expired(Message);
    }

    /// <param name="from">The position after the previous page; null for the beginning.</param>
    /// <param name="limit">0 for none.</param>
    /// <param name="unread">How many matching objects follow after <paramref name="all"/>.</param>
    public static ListPage Cut(ObjectFilter filter, SortedObjects all, string? from, long revision, long limit, long unread = 0)
    {
        IEnumerable<StoredObject> matching = filter.Select(all, from);
        if (limit <= 0)
            return new ListPage([.. matching], revision, null, null);
        var items = new List<StoredObject>();
        long more = unread;
        foreach (StoredObject obj in matching)
        {
            if (items.Count == limit)
            {
                more += filter.CountFrom(all, obj);
                break;
            }
            items.Add(obj);
        }
        return more == 0
            ? new ListPage(items, revision, null, null)
            : new ListPage(items, revision, new ContinueToken(revision, filter.After(items[^1])).Encode(),
                filter.IsEverything ? more : null);
    }
}
