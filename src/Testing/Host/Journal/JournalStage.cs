using System.Text;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Testing.Host.Journal;

/// <summary>Records requests for resources in the journal. It comes before authorization, so it also sees those that are refused.</summary>
internal sealed class JournalStage(RequestJournal journal, StorageParts storage)
{
    /// <summary>Clients choose their user agents and paths, and the journal's memory must not depend on them.</summary>
    private const int MaxTextLength = 256;

    /// <summary>The code of a request that ended without a response.</summary>
    private const int NoResponse = 0;

    public Task RunAsync(Exchange exchange, Handler next) => RequestVerbs.Find(exchange.Http.Request, exchange.Info) switch
    {
        null => next(exchange),
        _ when RequestVerbs.IsForwarded(exchange.Info.Subresource) => next(exchange),
        "watch" => WatchAsync(exchange, next),
        var verb => RequestAsync(exchange, next, verb),
    };

    private async Task WatchAsync(Exchange exchange, Handler next)
    {
        var (user, resource, stale) = (exchange.User.Name, ResourceOf(exchange.Info), AcceptsStale(exchange));
        journal.ChangeReads(user, resource,
            r => r with { Watches = r.Watches + 1, OpenWatches = r.OpenWatches + 1, AcceptsStale = r.AcceptsStale || stale });
        try
        {
            await next(exchange);
        }
        finally
        {
            journal.ChangeReads(user, resource, r => r with { OpenWatches = r.OpenWatches - 1 });
        }
    }

    private async Task RequestAsync(Exchange exchange, Handler next, string verb)
    {
        var info = exchange.Info;
        var entry = new JournalEntry(exchange.User.Name, Cut(exchange.Http.Request.Headers.UserAgent.ToString()), verb, ResourceOf(info),
            Cut(info.Subresource), Cut(info.Namespace), Cut(info.Name));
        if (verb == "list")
            journal.ChangeReads(entry.User, entry.Resource,
                r => r with { Lists = r.Lists + 1, AcceptsStale = r.AcceptsStale || AcceptsStale(exchange) });
        var weight = entry.Heartbeat ? 0 : 1;
        journal.CountInFlight(weight);
        try
        {
            await (RequestVerbs.IsWrite(verb) ? WriteAsync(exchange, next, entry) : next(exchange));
        }
        finally
        {
            journal.CountInFlight(-weight);
        }
    }

    /// <summary>Records the write before its response is sent, so that a client finds its own writes in the journal.</summary>
    private async Task WriteAsync(Exchange exchange, Handler next, JournalEntry entry)
    {
        var (response, before) = (exchange.Http.Response, storage.Caches.Feed.Revision);
        Task? recording = null;
        response.OnStarting(() => RecordOnceAsync(response.StatusCode, reason: null));
        try
        {
            await next(exchange);
            await RecordOnceAsync(response.StatusCode, reason: null);
        }
        catch (StatusException e)
        {
            await RecordOnceAsync(e.Code, e.Status.Reason);
            throw;
        }
        finally
        {
            await RecordOnceAsync(NoResponse, "NoResponse");
        }

        Task RecordOnceAsync(int code, string? reason) =>
            recording ??= RecordAsync(exchange, entry with { Code = code, Reason = reason }, before);
    }

    private async Task RecordAsync(Exchange exchange, JournalEntry entry, long before)
    {
        if (exchange.Context is { } context)
        {
            if (entry.Name.Length == 0 && context.Name.Length > 0)
            {
                var isInBody = exchange.Body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(context.Name)) >= 0;
                entry = entry with { Name = Cut(context.Name), GeneratedName = !isInBody };
            }

            if (entry.Code < 300 && !context.DryRun) entry = await WithChangeAsync(entry, context, before);
        }

        journal.Add(entry);
    }

    /// <summary>Asks the store whether the object has changed since the request began.</summary>
    private async Task<JournalEntry> WithChangeAsync(JournalEntry entry, RequestContext context, long before)
    {
        var hasSucceeded = entry.Code != NoResponse;
        if (context.Resource.Virtual is not null) return entry with { Changed = hasSucceeded && entry.Resource == "bindings" };
        if (entry.Subresource == "token") return entry;
        if (entry.Heartbeat) return entry with { Changed = hasSucceeded };
        try
        {
            var key = storage.Keys.Key(context.Resource, context.Namespace, context.Name);
            var (stored, now) = await storage.Client.GetAsync(key, 0, CancellationToken.None);
            var revision = stored?.ModRevision ?? now;
            if (entry.Verb == "deletecollection")
            {
                await storage.Caches.TryReachAsync(now);
                revision = storage.Caches.For(context.Resource).Snapshot().LastChange;
            }

            return revision > before && (hasSucceeded || stored is not null) ? entry with { Changed = true, Revision = revision } : entry;
        }
        catch (Exception e) when (e is RpcException or StatusException or ObjectDisposedException)
        {
            // The cluster is stopping, or the resource is no longer served.
            return entry with { Changed = hasSucceeded };
        }
    }

    private static bool AcceptsStale(Exchange exchange) => exchange.Http.Request.Query["resourceVersion"] == "0";

    private static string ResourceOf(RequestInfo info) => Cut(info.Group.Length == 0 ? info.ResourceName : $"{info.ResourceName}.{info.Group}");

    private static string Cut(string text) => text.Length > MaxTextLength ? text[..MaxTextLength] : text;
}
