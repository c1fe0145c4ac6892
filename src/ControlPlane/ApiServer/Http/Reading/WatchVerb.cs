using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>
/// GET with <c>watch=true</c>: a stream of events, in JSON one per line or WebSocket message, until the client disconnects, the
/// timeout expires or the server stops.
/// </summary>
public sealed class WatchVerb(CacheSet caches, TimeProvider time, ServerLifetime lifetime, IResponseTracker? readers)
{
    private const int MinTimeoutSeconds = 1800;

    /// <summary>A watch can last for days, so it must end when its user loses the permission.</summary>
    private static readonly TimeSpan AuthorizationLifetime = TimeSpan.FromSeconds(2);

    /// <summary>Null if each watch sends its events at once.</summary>
    public IWatchScheduler? Scheduler { get; init; }

    /// <summary>Null if each watch encodes its events itself.</summary>
    public IProtobufCache? Protobuf { get; init; }

    public async Task HandleAsync(ApiRequest request, ListQuery query)
    {
        ResponseFormat format = request.Format(forms: true);
        bool isSocket = WebSocketUpgrade.IsWanted(request.Http);
        if (format.Yaml || (isSocket && format.Protobuf))
            throw ApiErrors.NotAcceptable("application/json");
        Selection.Check(query);
        IncludeObject include = ObjectResponse.Include(request.Http);
        ObjectFilter filter = Selection.Filter(request, query, request.SkipsConversion(format));
        KindCache cache = caches.For(request.Resource);
        await FreshenAsync(request, cache, isLatest: query.Revision is null);
        ObjectResponse.AddWarnings(request.Http, request.Context);
        await using WatchSocket? socket = isSocket ? await WatchSocket.AcceptAsync(request.Http, time) : null;
        var timeout =
            TimeSpan.FromSeconds(query.TimeoutSeconds is > 0 and var s ? s : MinTimeoutSeconds + Random.Shared.Next(MinTimeoutSeconds));
        using var expiry = new CancellationTokenSource(timeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(request.Aborted, lifetime.Draining, expiry.Token,
            socket?.Closed ?? CancellationToken.None);
        if (!isSocket && query.SendInitialEvents == true)
            CompressIfAccepted(request);
        var output = new WatchStream(request, format, filter, include, format.Form == ObjectForm.Full ? Protobuf : null);
        if (!isSocket)
            output.Begin();
        try
        {
            await ReachAsync(request, cache, query.Revision ?? 0, output, stop.Token);
            if (query is { Revision: > 0 and var since, SendInitialEvents: not true })
                await caches.BackfillAsync(cache, since, stop.Token);
            using IWatchEvents watcher = await BeginAsync(request, query, filter, output, stop.Token);
            request.Admitted?.Dispose();
            using IDisposable? tracked = readers?.Track(request, () => watcher.HeldBytes);
            await PumpAsync(request, watcher, output, query, cache, stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The watch has ended before its first events.
        }
        catch (StatusException e)
        {
            output.WriteError(e);
            await output.FlushAsync();
        }
    }

    private static void CompressIfAccepted(ApiRequest request)
    {
        HttpContext http = request.Http;
        if (!BodyWriter.AcceptsGzip(http.Request) || !request.Context.Gates.IsEnabled(Gates.WatchListCompression))
            return;
        BodyWriter.MarkAsGzip(http.Response);
        http.Features.Set<IHttpResponseBodyFeature>(new GzipBodyFeature(http.Features.GetRequiredFeature<IHttpResponseBodyFeature>()));
    }

    private async ValueTask FreshenAsync(ApiRequest request, KindCache cache, bool isLatest)
    {
        if (!isLatest)
            await request.ParkUntilAsync(caches.ReachAsync(cache, 0, request.Aborted));
        else if (await caches.CatchUpAsync(cache, request.Aborted) is { } reason)
            UnconfirmedReads.WarnOrRefuse(request.Context, caches, reason);
    }

    /// <summary>Accepts a watch from a future revision, and waits for that. Unlike Kubernetes, does not wait for long: the client of a
    /// restored store would miss all changes up to that revision.</summary>
    private async ValueTask ReachAsync(ApiRequest request, KindCache cache, long revision, WatchStream output, CancellationToken stop)
    {
        if (caches.Feed.Revision >= revision)
            return;
        await output.FlushAsync();
        await request.ParkUntilAsync(caches.ReachAsync(cache, revision, stop));
    }

    /// <summary>Starts a watch and sends its first events. They refer to all objects of that moment, so they must not be a variable of
    /// the method that runs for as long as the watch.</summary>
    private async Task<IWatchEvents> BeginAsync(ApiRequest request, ListQuery query, ObjectFilter filter, WatchStream output,
        CancellationToken stop)
    {
        KindCache cache = caches.For(request.Resource);
        var (watcher, first, listed) = request.Context.Features.Get<IWatchSource>() is { } source
            ? await source.StartAsync(cache, filter, query, stop)
            : Start(cache, filter, query);
        try
        {
            long bytes = first.Sum(CacheWatcher.SizeOf);
            using IDisposable? tracked = readers?.Track(request, () => bytes + watcher.HeldBytes);
            // Convert in batches up to the memory limit. The remaining objects are converted as they are sent.
            if (request.Resource.StoredAs?.Converter is not null && !output.SkipsConversion)
                await request.Resource.ToServedPrefixAsync([.. first.Select(i => i.Object).OfType<StoredObject>()], stop);
            output.IsListing = query.ListsFirst;
            foreach (WatchItem item in first)
                await output.WriteAsync(item);
            output.IsListing = false;
            if (query is { SendInitialEvents: true, AllowWatchBookmarks: true })
                output.WriteBookmark(listed, initialEventsEnd: true);
            await output.FlushAsync();
            return watcher;
        }
        catch
        {
            watcher.Dispose();
            throw;
        }
    }

    /// <summary>Starts a watch and returns its first events: the changes since the given revision, or all current objects.</summary>
    internal static StartedWatch Start(KindCache cache, ObjectFilter filter, ListQuery query)
    {
        if (query is { ListsFirst: false, Revision: > 0 and var since })
            return new(cache.Watch(since, filter, query.AllowWatchBookmarks, out IReadOnlyList<WatchItem> missed), missed, 0);
        CacheWatcher watcher = cache.WatchFromNow(filter, query.AllowWatchBookmarks, out ObjectSnapshot snapshot);
        return query.ListsFirst ? new(watcher, Additions(filter, filter.CandidatesIn(snapshot)), snapshot.Revision) : new(watcher, [], 0);
    }

    /// <summary>An event for each object that the filter selects.</summary>
    internal static WatchItem[] Additions(ObjectFilter filter, SortedObjects objects) =>
        [.. filter.Select(objects).Select(o => new WatchItem(WatchItemType.Added, o, o.ResourceVersion))];

    private async Task PumpAsync(ApiRequest request, IWatchEvents watcher, WatchStream output, ListQuery query, KindCache cache,
        CancellationToken stop)
    {
        string connection = output.Connection;
        long? authorized = null; // the client may have delayed the first events
        Func<bool> needsAuthorization = () => authorized is not { } at || time.GetElapsedTime(at) > AuthorizationLifetime;
        Func<Task> send = () => output.SendQueuedAsync(watcher, needsAuthorization);
        try
        {
            while (await watcher.WaitAsync(stop))
            {
                if (needsAuthorization())
                {
                    if (!await request.IsStillAllowedAsync(stop))
                        return; // the client is told why when it watches again
                    authorized = time.GetTimestamp();
                }
                await (Scheduler?.SendAsync(connection, watcher.QueuedBytes, send) ?? send());
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            if (output.IsOpen && query.AllowWatchBookmarks && cache.IsLoaded && watcher.IsEmpty)
            {
                output.WriteBookmark(Math.Max(output.LastRevision, cache.RevisionReachedBy(watcher)), initialEventsEnd: false);
                await output.FlushAsync();
            }
        }
    }
}
