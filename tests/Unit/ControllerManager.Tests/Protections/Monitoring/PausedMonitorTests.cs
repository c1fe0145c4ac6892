using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Protections.Monitoring;

/// <summary>What the controllers do while an aggregated server misbehaves or its monitor is paused, and when it resumes.</summary>
public sealed class PausedMonitorTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private readonly InMemoryApi _api = new();
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Orphaning_is_postponed_only_in_the_paused_group()
    {
        // The group has one worker, so it has handled the owner when it asks for the owner of the marker.
        using var server = new Things(_api, ("owner", """ "deletionTimestamp":"2000-01-01T00:00:00Z","finalizers":["orphan"]"""),
            ("marker", OwnedBy("unlisted")), (Things.TooLong, OwnedBy("none")), ("dependent", OwnedBy("owner")));
        await using var client = _api.Client("test");
        await RunAsync(server, Composed.Collector, async () =>
        {
            await server.AskedForUnlisted.Task.WaitAsync(Patience);
            Assert.Empty(server.Patched);

            await CreateOrphaningAsync(client, "other");
            await _api.UntilAsync(() => _api.All("configmaps").Count == 0, "the owner in another group is deleted");

            await ResumeAsync(server, () => server.Patched.Contains("owner"));
            // The server forgets patches, so each further search finds the dependent again.
            Assert.Equal(["dependent", "owner"], server.Patched.Distinct());
        });
    }

    [Theory]
    [InlineData(1, 200)]
    [InlineData(1, 200, 300)]
    [InlineData(3000, 100)]
    [InlineData(1, 3_000_000, 10)]
    [InlineData(1, 9_000_000, 2)]
    public async Task The_owners_that_a_user_writes_do_not_pause_the_monitor(int owners, int length, int objects = 40)
    {
        var owner = $$"""{"apiVersion":"example.com/v1","kind":"Thing","name":"a","uid":"{{new string('u', length)}}"}""";
        var large = $""" "ownerReferences":[{string.Join(',', Enumerable.Repeat(owner, owners))}]""";
        using var server = new Things(_api, [.. Enumerable.Range(0, objects).Select(i => ($"{i}", large)), ("small", OwnedBy("a"))]);
        await using var client = InMemoryApi.Client("test", server);
        var things = new ResourceType { Group = "example.com", Version = "v1", Kind = "Thing", Plural = "things" };
        var (seen, logged) = (new List<PartialObject>(), new ConcurrentQueue<string>());
        using var log = new ListLog(logged);
        var limits = new GroupLimits(new MetadataBudget(), new MetadataBudget(), _time, log);
        var monitor = new ResourceMonitor(client, things, limits, [], seen.Add, _ => { }, _time, log, default);

        await monitor.Synced.WaitAsync(Patience);
        await monitor.StopAsync();

        Assert.Equal((objects + 1, "small"), (seen.Count, Assert.Single(seen, o => o.Owners.Count > 0).Name));
        var warnings = logged.Where(line => line.Contains("will not be garbage-collected", StringComparison.Ordinal)).ToList();
        Assert.Equal(Math.Min(objects, 101), warnings.Count);
        Assert.StartsWith("things.example.com default/0 ", warnings[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quota_that_was_created_during_the_pause_gets_its_count_afterwards()
    {
        const string Constraint = "count/things.example.com";
        using var server = new Things(_api, ("a", OwnedBy("none")), (Things.TooLong, OwnedBy("none")));
        await using var client = _api.Client("test");
        await client.Resource<ResourceQuota>().CreateAsync(new ResourceQuota
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "quota" },
            Spec = new ResourceQuotaSpec { Hard = new Dictionary<string, Quantity> { [Constraint] = Quantity.FromValue(5) } },
        }, default);
        await RunAsync(server, Composed.Quotas, async () =>
        {
            await _api.UntilAsync(() => Used() == "0", "the quota has a status");
            await ResumeAsync(server, () => Used() == "1");
        });

        string? Used() => _api.All("resourcequotas").Single()["status"]?["used"]?[Constraint]?.ToString();
    }

    [Fact]
    public async Task Without_protections_a_quota_counts_an_object_that_would_pause_the_monitor()
    {
        const string Constraint = "count/things.example.com";
        using var server = new Things(_api, ("a", OwnedBy("none")), (Things.TooLong, OwnedBy("none")));
        await using var client = _api.Client("test");
        await client.Resource<ResourceQuota>().CreateAsync(new ResourceQuota
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "quota" },
            Spec = new ResourceQuotaSpec { Hard = new Dictionary<string, Quantity> { [Constraint] = Quantity.FromValue(5) } },
        }, default);
        await RunAsync(server, c => Composed.Create("resourcequota-controller", c, Composed.Options(protections: false)),
            () => _api.UntilAsync(() => Used() is not null, "the quota has a status"));
        Assert.Equal("2", Used());

        string? Used() => _api.All("resourcequotas").Single()["status"]?["used"]?[Constraint]?.ToString();
    }

    [Fact]
    public async Task Orphaning_does_not_wait_for_the_aggregated_dependent_of_another_owner()
    {
        await using var client = _api.Client("test");
        var owner = await CreateOrphaningAsync(client, "first");
        using var server = new Things(_api,
            ("hanging", $$""" "ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"first","uid":"{{owner.Uid}}"}]"""));
        await RunAsync(server, Composed.Collector, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await CreateOrphaningAsync(client, "second");
            try
            {
                await _api.UntilAsync(() => _api.All("configmaps").Count == 1, "the second owner is deleted");
            }
            finally
            {
                server.Recovers.SetResult();
            }
        });
    }

    [Fact]
    public async Task An_object_that_claims_the_uid_of_another_cannot_orphan_its_dependents()
    {
        await using var client = _api.Client("test");
        var reference = new OwnerReference { ApiVersion = "other.com/v1", Kind = "Database", Name = "owner", Uid = "owner" };
        await client.Resource<ConfigMap>().CreateAsync(
            new ConfigMap { Metadata = new ObjectMeta { Namespace = "default", Name = "a", OwnerReferences = [reference] } }, default);
        using var server = new Things(_api, ("owner", """ "deletionTimestamp":"2000-01-01T00:00:00Z","finalizers":["orphan"]"""));
        await RunAsync(server, Composed.Collector, () => ResumeAsync(server, () => server.Patched.Contains("owner")));
        Assert.Equal([reference], (await client.Resource<ConfigMap>().GetAsync("default", "a", default)).Metadata!.OwnerReferences);
    }

    [Fact]
    public async Task An_owner_that_is_absent_in_one_version_keeps_the_dependents_that_name_another()
    {
        await using var client = _api.Client("test");
        using var server = new Things(_api);
        await CreateAsync("kept", "v1beta1");
        await RunAsync(server, Composed.Collector, async () =>
        {
            await ResumeAsync(server, () => server.PoolReads > 0);
            await CreateAsync("collected", "v1");
            await _api.UntilAsync(() => _api.All("configmaps").Count < 2, "the dependent of the absent owner is collected");
            var reads = server.PoolReads;
            await ResumeAsync(server, () => server.PoolReads > reads || _api.All("configmaps").Count == 0);
        });
        Assert.Equal("kept", (string?)Assert.Single(_api.All("configmaps"))["metadata"]!["namespace"]);

        Task CreateAsync(string ns, string version)
        {
            var pool = new OwnerReference { ApiVersion = $"example.com/{version}", Kind = "Pool", Name = "pool", Uid = "pool" };
            return client.Resource<ConfigMap>().CreateAsync(
                new ConfigMap { Metadata = new ObjectMeta { Namespace = ns, Name = "a", OwnerReferences = [pool] } }, default);
        }
    }

    private static async Task<ConfigMap> CreateOrphaningAsync(KubeClient client, string name)
    {
        var owner = await client.Resource<ConfigMap>().CreateAsync(
            new ConfigMap { Metadata = new ObjectMeta { Namespace = "default", Name = name, Finalizers = ["orphan"] } }, default);
        await client.Resource<ConfigMap>().DeleteAsync("default", name, null, default);
        return owner;
    }

    private static string OwnedBy(string name) =>
        $$""" "ownerReferences":[{"apiVersion":"example.com/v1","kind":"Thing","name":"{{name}}","uid":"{{name}}"}]""";

    private async Task RunAsync(Things server, Func<ControllerContext, IController> create, Func<Task> test)
    {
        var logs = NullLoggerFactory.Instance;
        await using var client = _api.Client("informers");
        await using var context = new ControllerContext(new InformerFactory(client, logs, _time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), _time, logs);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("test", create)], stop.Token);
        try
        {
            await test();
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }

    /// <summary>Removes the object that exceeds the limits, and lets time pass until the condition holds.</summary>
    private async Task ResumeAsync(Things server, Func<bool> condition)
    {
        server.IsMended = true;
        using var late = new CancellationTokenSource(Patience);
        while (!condition())
        {
            _time.Advance(TimeSpan.FromSeconds(30));
            await Task.Delay(10, late.Token);
        }
    }

    /// <summary>Adds an aggregated group whose objects never change. Their names are also their uids. Pools exist only in
    /// v1beta1.</summary>
    private sealed class Things(InMemoryApi api, params (string Name, string Metadata)[] items) : DelegatingHandler(api)
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"pools","scope":"Cluster","responseKind":{"kind":"Pool"},"verbs":["get"]},
              {"resource":"things","scope":"Namespaced","responseKind":{"kind":"Thing"},"verbs":["get","list","watch","delete"]}]},
              {"version":"v1beta1","resources":[{"resource":"pools","scope":"Cluster","responseKind":{"kind":"Pool"},"verbs":["get"]}]}]}]}
            """;

        private const string NoPool = """{"kind":"Status","reason":"NotFound","details":{"name":"pool"}}""";

        public static string TooLong { get; } = new('x', 200);

        public bool IsMended { get; set; }

        public int PoolReads { get; private set; }

        public TaskCompletionSource AskedForUnlisted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Hangs { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Recovers { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentQueue<string> Patched { get; } = new();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var (path, name) = (request.RequestUri!.AbsolutePath, request.RequestUri.Segments[^1]);
            if (path == "/apis") return Answer(Groups);
            if (name == "apiservices") return Answer("""{"items":[{"spec":{"group":"example.com","service":{}}}]}""");
            if (!path.StartsWith("/apis/example.com/", StringComparison.Ordinal)) return await base.SendAsync(request, cancellationToken);
            if (path == "/apis/example.com/v1/pools/pool") return Answer(NoPool, HttpStatusCode.NotFound);
            if (name == "pool") PoolReads++;
            if (name == "hanging" && Hangs.TrySetResult()) await Recovers.Task; // not even the client's timeout ends it
            if (request.RequestUri.Query.Contains("watch", StringComparison.Ordinal)) await Task.Delay(Timeout.Infinite, cancellationToken);
            if (request.Method == HttpMethod.Patch)
            {
                Patched.Enqueue(name);
                return Answer(await request.Content!.ReadAsStringAsync(cancellationToken));
            }
            if (name == "unlisted") AskedForUnlisted.TrySetResult();
            if (name != "things")
                return Answer(Json(items.FirstOrDefault(i => i.Name == name, (Name: name, Metadata: """ "finalizers":[]"""))));
            return Answer($$"""{"items":[{{string.Join(',', items.Where(i => !IsMended || i.Name != TooLong).Select(Json))}}]}""");
        }

        private static string Json((string Name, string Metadata) item) =>
            $$"""{"metadata":{"namespace":"default","name":"{{item.Name}}","uid":"{{item.Name}}",{{item.Metadata}} } }""";

        private static HttpResponseMessage Answer(string json, HttpStatusCode code = HttpStatusCode.OK) =>
            new(code) { Content = new StringContent(json) };
    }
}
