using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControllerManager.Tests.Protections.GarbageCollection;

public sealed partial class GroupWorkerTests
{
    public enum Outage
    {
        None,
        PatchesFail,
        SearchesFail,
        RequestsFail,
        RequestsHang,
        NotDiscovered,
    }

    private sealed record Thing(string Group, string Name, OwnerReference[] Owners, bool IsOrphaning = false)
    {
        public OwnerReference[] OwnersWhenRead { get; init; } = Owners;

        public int Version { get; init; } = 1;

        public string Json => $$"""
            {"metadata":{"namespace":"default","name":"{{Name}}","uid":"{{Name}}","resourceVersion":"{{Version}}",
              {{Deletion}}"ownerReferences":{{References}} } }
            """.ReplaceLineEndings("");

        private string Deletion => IsOrphaning ? """ "deletionTimestamp":"2000-01-01T00:00:00Z","finalizers":["orphan"],""" : "";

        private JsonArray References => new([.. Owners.Select(o => (JsonNode?)Machinery.Api.Records.ApiJson.ToDocument(o))]);
    }

    /// <summary>Adds the aggregated groups <c>a.io</c> and <c>b.io</c>, whose objects ignore writes.</summary>
    private sealed class Groups(InMemoryApi api, params Thing[] things) : DelegatingHandler(api)
    {
        private const string Versions = """
            "versions":[{"version":"v1","resources":[
              {"resource":"things","scope":"Namespaced","responseKind":{"kind":"Thing"},"verbs":["get","list","watch","delete"]}]}]
            """;

        private readonly ConcurrentQueue<Thing> _things = new(things);
        private readonly Channel<string> _eventsOfA = Channel.CreateUnbounded<string>();
        private int _hanging;

        /// <summary>Applies to <c>b.io</c>.</summary>
        public Outage Outage { get; set; }

        /// <summary>The method and path of a request that gets a 404 without details the first time.</summary>
        public string? UnknownOnce { get; init; }

        /// <summary>The method and path of each request.</summary>
        public ConcurrentQueue<string> Requests { get; } = new();

        public bool WasSearched { get; private set; }

        public int Hanging => _hanging;

        public TaskCompletionSource Hangs { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Recovers { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentQueue<string> Writes { get; } = new();

        private TaskCompletionSource StoreWatched { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task WrittenAsync(string write) => UntilAsync(() => Writes.Contains(write));

        /// <summary>Adds an object that no watch reports.</summary>
        public void Add(Thing thing) => _things.Enqueue(thing);

        /// <summary>Removes all objects without events.</summary>
        public void Clear() => _things.Clear();

        public static string Events(string type, IEnumerable<Thing> changed) =>
            string.Concat(changed.Select(t => $$"""{"type":"{{type}}","object":{{t.Json}} }""" + "\n"));

        /// <summary>Sends events to the watch of <c>a.io</c>, without changing what is served.</summary>
        public void SendSerialized(string events) => _eventsOfA.Writer.TryWrite(events);

        public void Send(string type, params IEnumerable<Thing> changed) => SendSerialized(Events(type, changed));

        /// <summary>Adds an object to <c>a.io</c>, and waits until the garbage collector has deleted one that is reported later.</summary>
        public Task ReportAsync(Thing thing)
        {
            Thing[] added = [thing, new Thing("a", "marker", [Owner("a", "nobody")])];
            foreach (var one in added) _things.Enqueue(one);
            Send("ADDED", added);
            return WrittenAsync("DELETE marker");
        }

        public static async Task UntilAsync(Func<bool> condition)
        {
            using var late = new CancellationTokenSource(Patience);
            while (!condition()) await Task.Delay(1, late.Token);
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var (path, name) = (request.RequestUri!.AbsolutePath, request.RequestUri.Segments[^1]);
            Requests.Enqueue($"{request.Method} {path}");
            if (UnknownOnce == $"{request.Method} {path}" && Requests.Count(r => r == UnknownOnce) == 1)
                return Answer("404 page not found", HttpStatusCode.NotFound);
            var isWatch = request.RequestUri.Query.Contains("watch", StringComparison.Ordinal);
            var ofB = Outage == Outage.NotDiscovered ? """ "versions":[{"version":"v1","freshness":"Stale"}]""" : Versions;
            if (path == "/apis") return List($$"""{"metadata":{"name":"a.io"},{{Versions}} },{"metadata":{"name":"b.io"},{{ofB}} }""");
            if (name == "apiservices") return List("""{"spec":{"group":"a.io","service":{}}},{"spec":{"group":"b.io","service":{}}}""");
            if (name == "configmaps" && isWatch) StoreWatched.TrySetResult();
            if (!path.Contains("/things", StringComparison.Ordinal)) return await base.SendAsync(request, cancellationToken);
            var outage = path.StartsWith("/apis/b.io/", StringComparison.Ordinal) ? Outage : Outage.None;
            if (outage == Outage.RequestsHang) await Task.Delay(Timeout.Infinite, cancellationToken);
            var isSearch = path == "/apis/b.io/v1/namespaces/default/things";
            if (outage == Outage.RequestsFail || (outage == Outage.PatchesFail && request.Method == HttpMethod.Patch)
                || (outage == Outage.SearchesFail && isSearch))
                return Answer("""{"kind":"Status","message":"outage"}""", HttpStatusCode.InternalServerError);
            if (isSearch) WasSearched = true;
            if (isWatch && path.StartsWith("/apis/a.io/", StringComparison.Ordinal))
                return Answer(await _eventsOfA.Reader.ReadAsync(cancellationToken));
            await (isWatch ? Task.Delay(Timeout.Infinite, cancellationToken) : StoreWatched.Task.WaitAsync(cancellationToken));
            var served = _things.Where(t => path.StartsWith($"/apis/{t.Group}.io/", StringComparison.Ordinal)).ToList();
            if (name == "things") return List(string.Join(',', served.Select(t => t.Json)));
            if (request.Method == HttpMethod.Get) return await ReadAsync(name, served);
            var body = await request.Content!.ReadAsStringAsync(cancellationToken);
            if (!body.Contains("annotations", StringComparison.Ordinal)) Writes.Enqueue($"{request.Method} {name}");
            return Answer(body);
        }

        private async Task<HttpResponseMessage> ReadAsync(string name, List<Thing> served)
        {
            if (name == "hanging")
            {
                Interlocked.Increment(ref _hanging);
                Hangs.TrySetResult();
                await Recovers.Task; // not even the client's timeout ends it
            }

            return served.FirstOrDefault(t => t.Name == name) is { } found
                ? Answer((found with { Owners = found.OwnersWhenRead }).Json)
                : Answer("""{"kind":"Status","reason":"NotFound","details":{"name":"thing"}}""", HttpStatusCode.NotFound);
        }

        private static HttpResponseMessage List(string items) => Answer($$"""{"items":[{{items}}]}""");

        private static HttpResponseMessage Answer(string json, HttpStatusCode code = HttpStatusCode.OK) =>
            new(code) { Content = new StringContent(json) };
    }
}
