using System.Text.Json.Nodes;
using MiniKube.Fakes.Histories.Accounts;
using MiniKube.Fakes.Histories.Watches;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>Lists once and then watches, as informers do: a watch that ends is resumed behind its last event or bookmark, at either server.
/// Where that is too old it is told so, and begins anew.</summary>
/// <param name="isSelective">Whether to watch only objects whose flag is on.</param>
internal sealed class WatchingClient(ApiCaller caller, string ns, bool isSelective, Random random)
{
    private long _bookmark;
    private bool _hasBegun;

    /// <summary>All events up to this revision have arrived.</summary>
    public long Bookmark => Volatile.Read(ref _bookmark);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (_hasBegun) await FollowAsync(cancellationToken);
                else await BeginAsync(cancellationToken);
            }
            catch (Exception e)
                when (e is HttpRequestException or IOException or OperationCanceledException or System.Text.Json.JsonException)
            {
                if (!cancellationToken.IsCancellationRequested) caller.Recorder.Add($"watch: {e.GetType().Name}");
            }

            if (random.Next(2) == 0) await caller.MoveAsync();
        }
    }

    private string Selector => isSelective ? "&labelSelector=flag%3Don" : "";

    /// <summary>Gets the initial state, as a list or as events that end with a bookmark.</summary>
    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        if (random.Next(2) == 0)
        {
            if (await caller.SendAsync(HttpMethod.Get, $"{ApiObjects.Path(ns)}?limit=1") is { Revision: { } revision }) Reach(revision);
            return;
        }

        var called = Clients.Recorder.Now;
        var items = new Dictionary<string, ListedObject>(StringComparer.Ordinal);
        var (server, query) = (caller.Server.Name,
            $"{ApiObjects.Path(ns)}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&timeoutSeconds=5");
        await foreach (var frame in caller.WatchAsync(query, cancellationToken))
        {
            var obj = frame["object"]!;
            if ((string?)frame["type"] == "ADDED")
                items[ApiObjects.NameOf(obj)] = new ListedObject(ApiObjects.StateOf(obj), ApiObjects.RevisionOf(obj));
            if ((string?)frame["type"] != "BOOKMARK") continue;
            Reach(ApiObjects.RevisionOf(obj));
            caller.Recorder.Lists.Enqueue(new ObjectList
            {
                What = $"{caller.Name}@{server} initial events",
                Revision = Bookmark,
                Items = items,
                IsConsistent = true,
                Called = called,
                Returned = Clients.Recorder.Now,
            });
            return;
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        var record = new WatchRecord($"{caller.Name}@{caller.Server.Name}", "", Bookmark + 1, WithPrevious: false);
        caller.Recorder.Watches.Enqueue((record, isSelective));
        var path = $"{ApiObjects.Path(ns)}?watch=true&allowWatchBookmarks=true&resourceVersion={Bookmark}&timeoutSeconds={random.Next(1, 4)}{Selector}";
        await foreach (var frame in caller.WatchAsync(path, cancellationToken))
        {
            if (!Take(record, (string)frame["type"]!, frame["object"]!)) return;
        }
    }

    private bool Take(WatchRecord record, string type, JsonNode obj)
    {
        if (type == "ERROR")
        {
            caller.Recorder.Add($"watch: {(int?)obj["code"]} {(string?)obj["reason"]}");
            _hasBegun = (int?)obj["code"] != 410;
            return false;
        }

        var revision = ApiObjects.RevisionOf(obj);
        WatchedChange[] changes = type == "BOOKMARK"
            ? []
            : [new WatchedChange(ObjectChange.Event(revision, ApiObjects.NameOf(obj), type, ApiObjects.StateOf(obj)))];
        record.Add(new WatchDelivery(revision, changes));
        Reach(revision);
        return true;
    }

    private void Reach(long revision)
    {
        _hasBegun = true;
        Volatile.Write(ref _bookmark, revision);
    }
}
