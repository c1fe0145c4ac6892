using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.Client.Tests.Informers;

public sealed class InformerTests
{
    private readonly List<string> _told = [];

    [Fact]
    public async Task List_then_watch_keeps_cache_indexes_and_handlers_current_in_order()
    {
        await using var api = await FakeApi.StartAsync();
        var lines = Channel.CreateUnbounded<string>();
        api.Handler = (http, _) => IsWatch(http)
            ? FakeApi.StreamAsync(http, lines.Reader)
            : List(http, 10, Pod("a", 1, "n1"), Pod("b", 2, "n1"));
        await using var run = new Running(api, Track);
        await run.Informers.WaitForSyncAsync(CancellationToken.None);
        lines.Writer.TryWrite(Event("MODIFIED", Pod("a", 11, "n2")));
        lines.Writer.TryWrite(Event("DELETED", Pod("b", 12, "n1")));
        lines.Writer.TryWrite(Event("ADDED", Pod("c", 13, "n2")));
        await Eventually.TrueAsync(() => _told.Count >= 5, "all changes told");
        Assert.Equal(["+a", "+b", "a 1>11", "-b", "+c"], _told);
        var lister = run.Pods.Lister;
        Assert.Equal(["ns/a", "ns/c"], lister.ByIndex("node", "n2").Select(p => p.Key).Order());
        Assert.Empty(lister.ByIndex("node", "n1"));
        Assert.Equal(2, lister.InNamespace("ns").Count);
        Assert.Null(lister.Get("ns", "b"));
    }

    [Theory]
    [InlineData(404, "NotFound")]
    [InlineData(403, "Forbidden")]
    public async Task A_new_kind_has_no_objects_until_it_is_served(int code, string reason)
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => FakeApi.StatusAsync(http, code, reason, "not yet");
        var time = new FakeTimeProvider();
        await using var run = new Running(api, Track, time);
        var informer = run.Informers.ForNewKind<Pod>();
        await informer.WaitForSyncAsync(CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Empty(informer.Lister.List());

        var lines = Channel.CreateUnbounded<string>();
        api.Handler = (http, _) => IsWatch(http) ? FakeApi.StreamAsync(http, lines.Reader) : List(http, 10, Pod("a", 1, "n1"));

        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return informer.Lister.Get("ns/a") is not null;
        }, "the object");
    }

    [Fact]
    public async Task A_broken_watch_resumes_from_the_last_version_bookmarks_included()
    {
        await using var api = await FakeApi.StartAsync();
        var first = Channel.CreateUnbounded<string>();
        first.Writer.TryWrite(Event("ADDED", Pod("a", 11, "n1")));
        first.Writer.TryWrite(Event("BOOKMARK", """{"kind":"Pod","apiVersion":"v1","metadata":{"resourceVersion":"20"}}"""));
        first.Writer.Complete();
        var second = Channel.CreateUnbounded<string>();
        var watches = 0;
        api.Handler = (http, _) => !IsWatch(http)
            ? List(http, 10)
            : FakeApi.StreamAsync(http, ++watches == 1 ? first.Reader : second.Reader);
        await using var run = new Running(api, Track);
        await Eventually.TrueAsync(() => api.Requests.Count(r => r.Path.Contains("watch=true")) >= 2, "watch resumed");
        Assert.Contains("resourceVersion=20", api.Requests.Last().Path);
        Assert.Equal(1, api.Requests.Count(r => !r.Path.Contains("watch=true")));
        Assert.NotNull(run.Pods.Lister.Get("ns/a"));
    }

    [Fact]
    public async Task A_server_cannot_make_an_informer_wait_for_years()
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => FakeApi.JsonAsync(http,
            """{"kind":"Status","apiVersion":"v1","status":"Failure","code":403,"details":{"retryAfterSeconds":2000000000}}""", 403);
        var time = new FakeTimeProvider();
        await using var run = new Running(api, Track, time);
        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(30));
            return api.Requests.Count >= 2;
        }, "listed again");
    }

    [Theory]
    [InlineData("""{"type":"ERROR","object":{"kind":"Status","status":"Failure","reason":"Expired","code":410}}""")]
    [InlineData("""{"type":"ERROR","object":{"kind":"Status","status":"Failure","reason":"InternalError","code":500}}""")]
    [InlineData("""{"type":"ADDED","object":{"metadata":{"name":"d"}}""")]
    [InlineData("""{"type":5}""")]
    public async Task A_watch_that_cannot_continue_is_listed_again_and_only_differences_are_told(string line)
    {
        await using var api = await FakeApi.StartAsync();
        var watches = 0;
        var open = Channel.CreateUnbounded<string>();
        var expired = Channel.CreateUnbounded<string>();
        expired.Writer.TryWrite(line);
        var lists = 0;
        api.Handler = (http, _) => IsWatch(http)
            ? FakeApi.StreamAsync(http, ++watches == 1 ? expired.Reader : open.Reader)
            : ++lists == 1
            ? List(http, 10, Pod("a", 1, "n1"), Pod("b", 2, "n1"), Pod("c", 3, "n1"))
            : List(http, 30, Pod("a", 1, "n1"), Pod("b", 25, "n1"), Pod("d", 26, "n1"));
        await using var run = new Running(api, Track);
        await Eventually.TrueAsync(() => _told.Count >= 6, "differences told");
        Assert.Equal(["+a", "+b", "+c", "b 2>25", "+d", "-c"], _told);
        Assert.Equal("/api/v1/pods?resourceVersion=0", api.Requests.First().Path);
        Assert.Contains(api.Requests, r => r.Path == "/api/v1/pods?limit=500");
    }

    [Fact]
    public async Task The_first_list_can_be_required_to_be_current()
    {
        await using var api = await FakeApi.StartAsync();
        var open = Channel.CreateUnbounded<string>();
        api.Handler = (http, _) => IsWatch(http) ? FakeApi.StreamAsync(http, open.Reader) : List(http, 10);
        await using var run = new Running(api, Track);
        await run.Informers.For<Pod>("a", startsCurrent: true).WaitForSyncAsync(CancellationToken.None);
        Assert.Equal("/api/v1/namespaces/a/pods?limit=500", api.Requests.First(r => r.Path.Contains("/namespaces/a/")).Path);
    }

    [Fact]
    public async Task A_new_list_keeps_no_second_copy_of_unchanged_objects()
    {
        await using var api = await FakeApi.StartAsync();
        var open = Channel.CreateUnbounded<string>();
        api.Handler = (http, _) =>
            IsWatch(http) ? FakeApi.StreamAsync(http, open.Reader) : List(http, 10, Pod("a", 1, "n1"), Pod("b", 2, "n1"));
        await using var run = new Running(api, Track);
        await run.Pods.WaitForSyncAsync(CancellationToken.None);
        var known = run.Pods.Lister.Get("ns/a")!;
        IReflectorSink<Pod> sink = run.Pods;
        Assert.Same(known, sink.Reuse(known with { }));
        var changed = known with { Metadata = known.Metadata! with { ResourceVersion = "3" } };
        Assert.Same(changed, sink.Reuse(changed));
        var recreated = known with { Metadata = known.Metadata! with { Uid = "other" } };
        Assert.Same(recreated, sink.Reuse(recreated));
    }

    [Fact]
    public async Task A_list_that_expires_is_not_requested_again_at_once()
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => FakeApi.StatusAsync(http, 410, "Expired", "The provided continue parameter is too old");
        await using var client = api.Client();
        using var stop = new CancellationTokenSource();
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, new FakeTimeProvider());
        informers.For<Pod>();
        var run = informers.RunAsync(stop.Token);
        await Eventually.TrueAsync(() => !api.Requests.IsEmpty, "listed");
        await Task.Delay(50);
        Assert.Single(api.Requests);
        await stop.CancelAsync();
        await run;
    }

    [Fact]
    public async Task The_cache_stays_while_the_server_is_away_and_recreated_objects_are_two()
    {
        await using var api = await FakeApi.StartAsync();
        var lines = Channel.CreateUnbounded<string>();
        var away = false;
        api.Handler = (http, _) => away
            ? FakeApi.StatusAsync(http, 500, "InternalError", "away")
            : IsWatch(http)
            ? FakeApi.StreamAsync(http, lines.Reader)
            : List(http, 10, Pod("a", 1, "n1", "u1"));
        await using var run = new Running(api, Track);
        await Eventually.TrueAsync(() => api.Requests.Any(r => r.Path.Contains("watch=true")), "watching");
        away = true;
        lines.Writer.TryWrite(Event("MODIFIED", Pod("a", 15, "n1", "u2")));
        lines.Writer.Complete();
        await Eventually.TrueAsync(() => _told.Count >= 3, "replacement told");
        Assert.Equal(["+a", "-a", "+a"], _told);
        Assert.NotNull(run.Pods.Lister.Get("ns/a"));
    }

    [Fact]
    public async Task A_late_handler_hears_of_everything_and_a_failing_one_harms_nobody()
    {
        await using var api = await FakeApi.StartAsync();
        var lines = Channel.CreateUnbounded<string>();
        api.Handler = (http, _) => IsWatch(http) ? FakeApi.StreamAsync(http, lines.Reader) : List(http, 10, Pod("a", 1, "n1"));
        await using var run = new Running(api, pods => pods.AddHandler(_ => throw new InvalidOperationException("bad handler")));
        await run.Informers.WaitForSyncAsync(CancellationToken.None);
        Track(run.Pods);
        Assert.Equal(["+a"], _told);
    }

    [Fact]
    public async Task An_object_that_cannot_be_read_stops_neither_list_nor_watch()
    {
        await using var api = await FakeApi.StartAsync();
        var lines = Channel.CreateUnbounded<string>();
        var lists = 0;
        api.Handler = (http, _) => IsWatch(http)
            ? FakeApi.StreamAsync(http, lines.Reader)
            : List(http, 10, Pod("a", 1, "n1"), lists++ == 0 ? Hostile("bad", 2) : Pod("bad", 2, "n1"), Pod("b", 3, "n1"));
        await using var run = new Running(api, Track);
        await run.Informers.WaitForSyncAsync(CancellationToken.None);
        Assert.Equal(["+a", "+b"], _told);

        lines.Writer.TryWrite(Event("MODIFIED", Hostile("a", 11)));
        lines.Writer.TryWrite(Event("ADDED", Hostile("worse", 12)));
        lines.Writer.TryWrite(Event("ADDED", Pod("c", 13, "n1")));
        await Eventually.TrueAsync(() => _told.Count >= 3, "the watch goes on");
        Assert.Equal("1", run.Pods.Lister.Get("ns/a")!.ResourceVersion);
        Assert.Equal(3, run.Unreadable);

        lines.Writer.TryWrite(Event("DELETED", Hostile("a", 14)));
        await Eventually.TrueAsync(() => _told.Count >= 4, "a deletion needs no more than the name");
        Assert.Equal(["+a", "+b", "+c", "-a"], _told);
        Assert.Single(api.Requests, r => !r.Path.Contains("watch=true"));
    }

    [Fact]
    public async Task What_was_known_of_an_object_stays_while_it_cannot_be_read()
    {
        await using var api = await FakeApi.StartAsync();
        var expired = Channel.CreateUnbounded<string>();
        expired.Writer.TryWrite(
            """{"type":"ERROR","object":{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410,"message":"too old"}}""");
        var (lists, watches) = (0, 0);
        api.Handler = (http, _) => IsWatch(http)
            ? FakeApi.StreamAsync(http, watches++ == 0 ? expired.Reader : Channel.CreateUnbounded<string>().Reader)
            : lists++ == 0 ? List(http, 10, Pod("a", 1, "n1"), Pod("b", 2, "n1")) : List(http, 20, Hostile("a", 15));
        await using var run = new Running(api, Track);
        await Eventually.TrueAsync(() => _told.Count >= 3, "listed again");
        Assert.Equal(["+a", "+b", "-b"], _told);
        Assert.NotNull(run.Pods.Lister.Get("ns/a"));
    }

    /// <summary>A pod whose container is no object, and which nests deeper than any reader follows.</summary>
    private static string Hostile(string name, int version) =>
        $$"""{"metadata":{"name":"{{name}}","namespace":"ns","uid":"u","resourceVersion":"{{version}}"},"spec":{"containers":[5]},"x":{{new string('[', 200)}}{{new string(']', 200)}} }""";

    private static bool IsWatch(HttpContext http) => http.Request.Query.ContainsKey("watch");

    private static string Pod(string name, int version, string node, string uid = "u") =>
        $$"""{"apiVersion":"v1","kind":"Pod","metadata":{"name":"{{name}}","namespace":"ns","uid":"{{uid}}","resourceVersion":"{{version}}"},"spec":{"nodeName":"{{node}}","containers":[] } }""";

    private static string Event(string type, string obj) => $$"""{"type":"{{type}}","object":{{obj}} }""";

    private static Task List(HttpContext http, int version, params string[] pods) =>
        FakeApi.JsonAsync(http,
            $$"""{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"{{version}}" },"items":[{{string.Join(',', pods)}}] }""");

    private void Track(SharedInformer<Pod> pods) => pods.AddHandler(
        p => Tell($"+{p.Name}"),
        (old, p) => Tell($"{p.Name} {old.ResourceVersion}>{p.ResourceVersion}"),
        p => Tell($"-{p.Name}"));

    private void Tell(string what)
    {
        lock (_told) _told.Add(what);
    }

    private sealed class Running : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Machinery.Client.Rest.KubeClient _client;
        private readonly Task _run;

        public Running(FakeApi api, Action<SharedInformer<Pod>> prepare, TimeProvider? time = null)
        {
            _client = api.Client();
            Informers = new InformerFactory(_client, NullLoggerFactory.Instance, time ?? TimeProvider.System);
            Pods = Informers.For<Pod>();
            Pods.AddIndex("node", p => p.Spec?.NodeName is { } n ? [n] : []);
            prepare(Pods);
            _run = Informers.RunAsync(_stop.Token);
        }

        public InformerFactory Informers { get; }

        public SharedInformer<Pod> Pods { get; }

        public long Unreadable => _client.Raw.UnreadableObjects;

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _run;
            await _client.DisposeAsync();
            _stop.Dispose();
        }
    }
}
