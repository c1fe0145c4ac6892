using System.Text;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Protocol;
using Mvccpb;

namespace MiniKube.Testing.Host.Journal;

/// <summary>A feature of each write, for later stages that need to know what it has done.</summary>
/// <param name="RecordAsync">To be called after the verb has returned.</param>
internal sealed record JournaledWrite(Func<Task<JournalEntry>> RecordAsync);

/// <summary>A digest of what an update or a patch says, which is the same in any cluster. A search recognizes a write by it, because the
/// number of writes before it depends on timing.</summary>
internal sealed record WriteContent(Lazy<string?> Digest)
{
    /// <summary>Like the digest, but it also covers addresses, ports and certificates.</summary>
    public required Func<string?> ExactDigest { get; init; }

    /// <summary>Whether the write succeeds only if the object still has a certain resource version.</summary>
    public required Func<bool> IsConditional { get; init; }

    /// <summary>The body must have been read.</summary>
    public static string? Of(Exchange exchange) => exchange.Http.Features.Get<WriteContent>()?.Digest.Value;
}

/// <summary>Records requests for resources in the journal. It comes before authorization, so it also sees those that are refused.</summary>
internal sealed class JournalStage(RequestJournal journal, StorageParts storage)
{
    /// <summary>Clients choose their user agents and paths, and the journal's memory must not depend on them.</summary>
    private const int MaxTextLength = 256, MaxMessageLength = 1000;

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
        var isList = ListQuery.Flag(exchange.Http.Request.Query, "sendInitialEvents");
        journal.ChangeReads(user, resource, r => r with
        {
            Watches = r.Watches + 1,
            OpenWatches = r.OpenWatches + 1,
            AcceptsStale = r.AcceptsStale || stale,
            StreamsLists = r.StreamsLists || isList,
        });
        try
        {
            await ReadAsync(exchange, next, "watch");
        }
        finally
        {
            journal.ChangeReads(user, resource, r => r with { OpenWatches = r.OpenWatches - 1 });
        }
    }

    private async Task RequestAsync(Exchange exchange, Handler next, string verb)
    {
        var entry = EntryOf(exchange, verb);
        if (verb == "list")
            journal.ChangeReads(entry.User, entry.Resource,
                r => r with { Lists = r.Lists + 1, AcceptsStale = r.AcceptsStale || AcceptsStale(exchange) });
        var weight = entry.Heartbeat ? 0 : 1;
        journal.CountInFlight(weight);
        try
        {
            await (RequestVerbs.IsWrite(verb) ? WriteAsync(exchange, next, entry) : ReadAsync(exchange, next, verb));
        }
        finally
        {
            journal.CountInFlight(-weight);
        }
    }

    private async Task ReadAsync(Exchange exchange, Handler next, string verb)
    {
        try
        {
            await next(exchange);
        }
        catch (StatusException e) when (e.Code == 403 || (e.Code == 503 && exchange.Http.Features.Get<WriteContent>() is not null))
        {
            journal.Add(Refused(EntryOf(exchange, verb), e));
            throw;
        }
    }

    /// <summary>Records the write before its response is sent, so that a client finds its own writes in the journal.</summary>
    private async Task WriteAsync(Exchange exchange, Handler next, JournalEntry entry)
    {
        var (response, before) = (exchange.Http.Response, storage.Caches.Feed.Revision);
        Task<JournalEntry>? recording = null;
        response.OnStarting(AnsweredAsync);
        exchange.Http.Features.Set(new JournaledWrite(AnsweredAsync));
        try
        {
            await next(exchange);
            await AnsweredAsync();
        }
        catch (StatusException e)
        {
            await RecordOnceAsync(Refused(entry, e));
            throw;
        }
        finally
        {
            await RecordOnceAsync(entry with { Code = NoResponse, Reason = "NoResponse" });
        }

        Task<JournalEntry> AnsweredAsync() => recording ?? RecordOnceAsync(entry with { Code = response.StatusCode });

        Task<JournalEntry> RecordOnceAsync(JournalEntry ended) => recording ??= RecordAsync(exchange, ended, before);
    }

    private async Task<JournalEntry> RecordAsync(Exchange exchange, JournalEntry entry, long before)
    {
        if (exchange.Context is { } context)
        {
            if (entry.Name.Length == 0 && context.Name.Length > 0)
            {
                var isInBody = exchange.Body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(context.Name)) >= 0;
                entry = entry with { Name = Cut(context.Name), GeneratedName = !isInBody };
            }

            var hasVersion = entry.Verb is "patch" or "delete" && exchange.Body.AsSpan().IndexOf("resourceVersion"u8) >= 0;
            var content = exchange.Http.Features.Get<WriteContent>();
            entry = entry with
            {
                Conditional = content?.IsConditional() ?? (hasVersion || entry.Verb == "update"),
                Content = content?.Digest.Value,
                ExactContent = content?.ExactDigest(),
            };
            if (entry.Code < 300 && !context.DryRun) return await RecordChangeAsync(entry, context, before);
        }

        return journal.Add(entry);
    }

    /// <summary>Asks the store how the object has changed since the request began.</summary>
    private async Task<JournalEntry> RecordChangeAsync(JournalEntry entry, RequestContext context, long before)
    {
        var hasSucceeded = entry.Code != NoResponse;
        if (context.Resource.Virtual is not null || entry.Subresource == "token")
            return journal.Add(entry with { Changed = hasSucceeded && entry.Resource == "bindings" });
        if (entry.Heartbeat) return journal.Add(entry with { Changed = hasSucceeded });
        try
        {
            var key = storage.Keys.Key(context.Resource, context.Namespace, context.Name);
            var (stored, now) = await storage.Client.GetAsync(key, 0, CancellationToken.None);
            if (stored is not null)
            {
                var isCreated = hasSucceeded && entry is { Verb: "create", Subresource: "" };
                return journal.Add(entry with { Changed = isCreated }, await RevisionsAsync(key, stored, before));
            }

            // The object is gone, or the request was for a collection.
            if (entry.Verb == "deletecollection" && await storage.Caches.TryReachAsync(now))
                now = storage.Caches.For(context.Resource).Snapshot().LastChange;
            return journal.Add(hasSucceeded && now > before ? entry with { Changed = true, Revision = now } : entry);
        }
        catch (Exception e) when (e is RpcException or StatusException or ObjectDisposedException)
        {
            // The cluster is stopping, the history was compacted, or the resource is no longer served.
            return journal.Add(entry with { Changed = hasSucceeded });
        }
    }

    /// <summary>The revisions of a key after a given one, the oldest first. Another client may have written it since this request did.
    /// </summary>
    private async Task<List<long>> RevisionsAsync(string key, KeyValue newest, long after)
    {
        List<long> revisions = [];
        for (var stored = newest; stored is not null && stored.ModRevision > after;)
        {
            revisions.Insert(0, stored.ModRevision);
            if (stored.Version == 1 || stored.ModRevision == after + 1) break;
            stored = (await storage.Client.GetAsync(key, revisions[0] - 1, CancellationToken.None)).Value;
        }

        return revisions;
    }

    public static JournalEntry EntryOf(Exchange e, string verb) => new(e.User.Name, Cut(e.Http.Request.Headers.UserAgent.ToString()), verb,
        ResourceOf(e.Info), Cut(e.Info.Subresource), Cut(e.Info.Namespace), Cut(e.Info.Name));

    /// <summary>Only the authorizer's refusal is certain not to quote a Secret.</summary>
    private static JournalEntry Refused(JournalEntry entry, StatusException error) => entry with
    {
        Code = error.Code,
        Reason = error.Status.Reason,
        Message = entry.Resource != "secrets" || error.Message.Contains($"cannot {entry.Verb} resource", StringComparison.Ordinal)
            ? Cut(error.Message, MaxMessageLength)
            : null,
    };

    private static bool AcceptsStale(Exchange exchange) => exchange.Http.Request.Query["resourceVersion"] == "0";

    private static string ResourceOf(RequestInfo info) =>
        Cut(info.Group.Length == 0 ? info.ResourceName : $"{info.ResourceName}.{info.Group}");

    private static string Cut(string text, int max = MaxTextLength) => text.Length > max ? text[..max] : text;
}
