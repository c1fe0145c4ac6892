using System.Text.Json.Nodes;
using MiniKube.Fakes.Histories.Accounts;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>Lists objects with all combinations of resourceVersion, resourceVersionMatch, limit and continue.</summary>
/// <param name="first">The revision at which the namespace was created. Earlier revisions are compacted.</param>
internal sealed class ListClient(ApiCaller caller, string ns, long first, Random random)
{
    private const string NotOlderThan = "&resourceVersionMatch=NotOlderThan";
    private const string Exact = "&resourceVersionMatch=Exact";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await NextAsync();
            await Task.Delay(random.Next(20), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A list that must show the newest state.</summary>
    public Task<ObjectList?> NewestAsync() => ListAsync("", 0, null);

    private Task NextAsync()
    {
        var (known, past) = (caller.Recorder.Newest, first + random.NextInt64(Math.Max(1, caller.Recorder.Newest - first)));
        return random.Next(10) switch
        {
            0 or 1 => NewestAsync(),
            2 => ListAsync("&limit=3", 0, null),
            3 => ListAsync("&resourceVersion=0", 0, null),
            4 => ListAsync($"&resourceVersion={known}", known, null),
            5 => ListAsync($"&resourceVersion={past}{NotOlderThan}&limit=5", past, null),
            6 => ListAsync($"&resourceVersion={past}{Exact}", past, past),
            7 => ListAsync($"&resourceVersion={past}&limit=4", past, past),
            8 => ListAsync($"&resourceVersion={known}{Exact}&limit=7", known, known),
            _ => ForgottenAsync(),
        };
    }

    private async Task<ObjectList?> ListAsync(string query, long atLeast, long? exactly)
    {
        var items = new Dictionary<string, ListedObject>(StringComparer.Ordinal);
        var (called, what, next) = (Clients.Recorder.Now, $"{caller.Name}@{caller.Server.Name} list {query}", "");
        long? revision = null;
        var isOld = false;
        do
        {
            var page = next.Length == 0 ? query : $"&limit={random.Next(1, 9)}&continue={next}";
            if (await caller.SendAsync(HttpMethod.Get, $"{ApiObjects.Path(ns)}?{page.TrimStart('&')}") is not { } reply) return null;
            if (reply.Code != 200)
            {
                caller.Recorder.Problems.Enqueue($"{what}: {reply.Body.ToJsonString()}");
                return null;
            }

            if (revision is not null && reply.Revision != revision)
                caller.Recorder.Problems.Enqueue($"{what}: goes from revision {revision} on to {reply.Revision}");
            (revision, isOld) = (reply.Revision, isOld || reply.IsOld);
            foreach (var item in reply.Body["items"]!.AsArray().OfType<JsonNode>()) Add(items, item, what);
            next = (string?)reply.Body["metadata"]!["continue"] ?? "";
        }
        while (next.Length > 0);

        var list = new ObjectList
        {
            What = what,
            Revision = revision!.Value,
            Items = items,
            AtLeast = atLeast,
            Exactly = exactly,
            IsConsistent = !isOld && !query.Contains("resourceVersion", StringComparison.Ordinal),
            Called = called,
            Returned = Clients.Recorder.Now,
        };
        caller.Recorder.Lists.Enqueue(list);
        return list;
    }

    private void Add(Dictionary<string, ListedObject> items, JsonNode item, string what)
    {
        if (!items.TryAdd(ApiObjects.NameOf(item), new ListedObject(ApiObjects.StateOf(item), ApiObjects.RevisionOf(item))))
            caller.Recorder.Problems.Enqueue($"{what}: {ApiObjects.NameOf(item)} comes twice");
    }

    /// <summary>A server's cache may still contain revisions that the store has compacted, and then return an empty list.</summary>
    private async Task ForgottenAsync()
    {
        var query = $"?resourceVersion={first - 1}{(random.Next(2) == 0 ? Exact : "&limit=5")}";
        if (await caller.SendAsync(HttpMethod.Get, ApiObjects.Path(ns) + query) is not { Code: not 410 } reply) return;
        if (reply.Code != 200 || reply.Body["items"]!.AsArray().Count > 0)
            caller.Recorder.Problems.Enqueue(
                $"{caller.Name}@{reply.Server} list {query}, which is compacted: {reply.Code}, revision {reply.Revision}");
    }
}
