using System.Globalization;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Pods;
using MiniKube.Machinery.Hosting.Metrics;
using CreationBackoff = MiniKube.Machinery.Controllers.Protections.CreationBackoff;

namespace MiniKube.Controllers.Tests.Ownership;

/// <summary>A controller of one's own on the library, through real clients and informers.</summary>
public sealed partial class OwnedObjectsTests : IAsyncLifetime
{
    private readonly InMemoryApi _api = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ControllerContext _context;
    private readonly KubeClient _client;
    private Task _running = Task.CompletedTask;

    public OwnedObjectsTests()
    {
        _client = _api.Client("test");
        var informers = new InformerFactory(_api.Client("informers"), NullLoggerFactory.Instance, TimeProvider.System);
        _context = new ControllerContext(informers, _api.Client, new MetricRegistry(), TimeProvider.System, NullLoggerFactory.Instance);
    }

    public ValueTask InitializeAsync()
    {
        _running = _context.RunAsync([new ControllerEntry("guestbook-controller", c => new GuestbookController(c))], _stop.Token);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _context.DisposeAsync();
        await _client.DisposeAsync();
        _api.Dispose();
        _stop.Dispose();
    }

    [Fact]
    public async Task A_namespace_with_many_objects_does_not_delay_another()
    {
        var queue = new IdleController(_context).Keys;
        foreach (var key in "many/1 many/2 many/3 other/1".Split(' ')) queue.Add(key);
        Assert.Equal(("many/1", "other/1"), (await queue.GetAsync(default), await queue.GetAsync(default)));
    }

    [Fact]
    public async Task A_key_that_keeps_coming_back_is_slowed_down()
    {
        await using var context = new ControllerContext(_context.Informers, _api.Client, new MetricRegistry(), new FakeTimeProvider(),
            NullLoggerFactory.Instance);
        var (queue, runs) = (new IdleController(context).Keys, 0);
        for (queue.Add("a"); queue.Count > 0 && runs < 1000; queue.Add("a"))
        {
            queue.Done(await queue.GetAsync(default));
            runs++;
        }
        Assert.Equal(100, runs);
    }

    [Fact]
    public async Task Every_missing_object_is_created_once_although_the_cache_is_behind()
    {
        for (var i = 0; i < 20; i++) await CreateAsync($"book-{i}", guests: 10);
        await _api.UntilAsync(() => _api.All("pods").Count == 200, "ten pods for each of twenty books");
        await SetGuestsAsync("book-0", 11);
        await _api.UntilAsync(() => _api.All("pods").Count > 200, "one more pod");
        Assert.Equal(201,
            _api.Writes.Count(
                w => w.StartsWith("guestbook-controller POST", StringComparison.Ordinal)
                    && w.Contains("/pods ", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_orphan_is_adopted_a_surplus_object_deleted_and_a_relabelled_one_released()
    {
        await _client.Resource<Pod>().CreateAsync(
            new Pod { Metadata = new ObjectMeta { Namespace = "default", Name = "stray", Labels = GuestbookController.LabelsOf("book") } },
            CancellationToken.None);
        await UntilAPodIsCachedAsync();
        await CreateAsync("book", guests: 2);
        await _api.UntilAsync(() => _api.All("pods").Count == 2 && _api.All("pods").All(IsOwned), "the orphan adopted and one pod created");
        await _client.Resource<Pod>().PatchAsync("default", "stray", PatchKind.Merge,
            new JsonObject { ["metadata"] = new JsonObject { ["labels"] = null } }, null, CancellationToken.None);
        await _api.UntilAsync(() => _api.All("pods").Count == 3 && _api.All("pods").Count(IsOwned) == 2, "the pod released and replaced");
        await SetGuestsAsync("book", 1);
        await _api.UntilAsync(() => _api.All("pods").Count(IsOwned) == 1, "a surplus pod deleted");
        await _api.UntilAsync(
            () => _api.All("events").Any(
                e => e["reason"]!.GetValue<string>() == "SuccessfulDelete"
                    && e["message"]!.GetValue<string>().StartsWith("Deleted pod: book-", StringComparison.Ordinal)), "an event");
    }

    [Fact]
    public async Task An_object_that_was_already_gone_is_not_waited_for_after_its_deletion()
    {
        var owned = PodsOfSecrets(new Expectations(TimeProvider.System));
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var gone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _context.Watch<Pod>().AddHandler(added: _ => seen.TrySetResult(), deleted: _ => gone.TrySetResult());
        var owner = await CreateSecretAsync();
        var pod = await _client.Resource<Pod>().CreateAsync(PodFromTemplate.Create(null, owner), CancellationToken.None);
        await seen.Task;
        await _client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name, null, CancellationToken.None);
        await gone.Task;
        Assert.Null(await owned.DeleteAsync(owner, [pod], CancellationToken.None));
        Assert.True((await owned.ClaimAsync(owner, CancellationToken.None)).UpToDate);
    }

    [Fact]
    public async Task A_reference_from_another_namespace_makes_no_owner()
    {
        var expectations = new Expectations(TimeProvider.System);
        PodsOfSecrets(expectations);
        var seen = Channel.CreateUnbounded<string>();
        _context.Watch<Secret>().AddHandler(added: s => seen.Writer.TryWrite(s.Namespace));
        _context.Watch<Pod>().AddHandler(added: p => seen.Writer.TryWrite(p.Namespace));
        var owner = await CreateSecretAsync();
        Assert.Equal("default", await seen.Reader.ReadAsync());
        expectations.ExpectCreations(owner.Uid, 1);
        var pod = PodFromTemplate.Create(null, owner);
        var stranger = pod with { Metadata = pod.Metadata! with { Namespace = "elsewhere" } };
        await _client.Resource<Pod>().CreateAsync(stranger, CancellationToken.None);
        Assert.Equal("elsewhere", await seen.Reader.ReadAsync());
        Assert.Empty(_context.Watch<Pod>().Lister.OwnedBy(owner));
        Assert.False(expectations.AreMet(owner.Uid));
        await _client.Resource<Pod>().CreateAsync(pod, CancellationToken.None);
        Assert.Equal("default", await seen.Reader.ReadAsync());
        Assert.Equal("default", Assert.Single(_context.Watch<Pod>().Lister.OwnedBy(owner)).Namespace);
        Assert.True(expectations.AreMet(owner.Uid));
    }

    [Fact]
    public async Task An_owner_that_was_just_deleted_does_not_replace_its_orphans()
    {
        var labels = GuestbookController.LabelsOf("owner");
        var owned = PodsOfSecrets(new Expectations(TimeProvider.System), new LabelSelector { MatchLabels = labels });
        var stale = await CreateSecretAsync();
        await _client.Resource<Secret>().DeleteAsync("default", "owner", new DeleteOptions { PropagationPolicy = "Orphan" }, default);
        await _client.Resource<Pod>().CreateAsync(
            new Pod { Metadata = new ObjectMeta { Namespace = "default", Name = "orphan", Labels = labels } }, default);
        await UntilAPodIsCachedAsync();

        Assert.True((await Assert.ThrowsAsync<StatusException>(() => owned.ClaimAsync(stale, default))).IsConflict);
    }

    [Fact]
    public async Task A_release_that_admission_refuses_with_422_does_not_stop_the_owner()
    {
        var selector = new LabelSelector { MatchLabels = GuestbookController.LabelsOf("owner") };
        var owned = PodsOfSecrets(new Expectations(TimeProvider.System), selector);
        var owner = await CreateSecretAsync();
        await _client.Resource<Pod>().CreateAsync(
            new Pod { Metadata = new() { Namespace = "default", Name = "a", OwnerReferences = [ControllerReference.To(owner)] } }, default);
        await UntilAPodIsCachedAsync();
        _api.OnWrite = (_, _) => throw ApiErrors.FromResponse(422, []);

        Assert.Empty((await owned.ClaimAsync(owner, default)).Objects);
    }

    [Fact]
    public async Task An_owner_is_enqueued_when_an_expected_event_never_comes()
    {
        var time = new AdjustableTime();
        var (expectations, queue) = (new Expectations(time), new WorkQueue<string>(time));
        var (owned, owner) = (PodsOfSecrets(expectations, queue: queue), await CreateSecretAsync());
        expectations.ExpectCreations(owner.Uid, 1);
        Assert.False((await owned.ClaimAsync(owner, default)).UpToDate);

        time.SetBack(TimeSpan.FromHours(1));
        time.Advance(TimeSpan.FromMinutes(5));

        Assert.Equal(1, queue.Count);
        Assert.True((await owned.ClaimAsync(owner, default)).UpToDate);
    }

    [Fact]
    public async Task An_object_that_is_adopted_while_it_is_claimed_counts_once()
    {
        var (owner, labels) = (await CreateSecretAsync(), GuestbookController.LabelsOf("owner"));
        var pods = new InformerFactory(_client, NullLoggerFactory.Instance, TimeProvider.System).For<Pod>();
        var cache = (ObjectCache<Pod>)pods.Lister;
        OwnerIndex.AddTo(pods);
        var owned = new OwnedObjects<Secret, Pod>(_client, _context.EventsFor("test"), _context.Watch<Secret>(), pods, AdoptAndSelect,
            finalizer: null, new Expectations(TimeProvider.System), new CreationBackoff(TimeProvider.System),
            new WorkQueue<string>(TimeProvider.System));
        cache.Set(await _client.Resource<Pod>().CreateAsync(
            new Pod { Metadata = new ObjectMeta { Namespace = "default", Name = "orphan", Labels = labels } }, default));

        Assert.Single((await owned.ClaimAsync(owner, default)).Objects);

        LabelSelector AdoptAndSelect(Secret secret)
        {
            var pod = cache.List().Single();
            cache.Set(pod with { Metadata = pod.Metadata! with { OwnerReferences = [ControllerReference.To(secret)] } });
            return new LabelSelector { MatchLabels = labels };
        }
    }

    [Fact]
    public async Task An_object_that_its_owner_would_release_is_not_created()
    {
        var selector = new LabelSelector { MatchLabels = GuestbookController.LabelsOf("owner") };
        var (owned, owner) = (PodsOfSecrets(new Expectations(TimeProvider.System), selector), await CreateSecretAsync());

        Assert.NotNull(await owned.CreateAsync(owner, [PodFromTemplate.Create(null, owner)], default));

        Assert.Empty(_api.All("pods"));
    }

    private OwnedObjects<Secret, Pod> PodsOfSecrets(
        Expectations expectations, LabelSelector? selector = null, WorkQueue<string>? queue = null) =>
        new(_client, _context.EventsFor("test"), _context.Watch<Secret>(), _context.Watch<Pod>(), _ => selector, finalizer: null,
            expectations, new CreationBackoff(TimeProvider.System), queue ?? new WorkQueue<string>(TimeProvider.System));

    private Task UntilAPodIsCachedAsync()
    {
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _context.Watch<Pod>().AddHandler(added: _ => seen.TrySetResult());
        return seen.Task;
    }

    private Task<Secret> CreateSecretAsync() => _client.Resource<Secret>().CreateAsync(
        new Secret { Metadata = new ObjectMeta { Namespace = "default", Name = "owner" } }, CancellationToken.None);

    private static bool IsOwned(JsonObject pod) => pod["metadata"]!["ownerReferences"] is JsonArray { Count: 1 };

    private Task CreateAsync(string name, int guests) => _client.Resource<ConfigMap>().CreateAsync(
        new ConfigMap
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = name },
            Data = new Dictionary<string, string> { ["guests"] = guests.ToString(CultureInfo.InvariantCulture) },
        }, CancellationToken.None);

    private Task SetGuestsAsync(string name, int guests) => _client.Resource<ConfigMap>().PatchAsync(
        "default", name, PatchKind.Merge,
        new JsonObject { ["data"] = new JsonObject { ["guests"] = guests.ToString(CultureInfo.InvariantCulture) } }, null,
        CancellationToken.None);

    private sealed class IdleController(ControllerContext context) : KeyedController(context, "guestbook-controller")
    {
        public WorkQueue<string> Keys => Queue;

        protected override Task ReconcileAsync(string key, CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <summary>Keeps as many pods as a ConfigMap names guests.</summary>
    private sealed class GuestbookController : KeyedController
    {
        private readonly ILister<ConfigMap> _books;
        private readonly OwnedObjects<ConfigMap, Pod> _pods;

        public GuestbookController(ControllerContext context)
            : base(context, "guestbook-controller")
        {
            var books = Watch<ConfigMap>();
            _books = books.Lister;
            _pods = WatchOwned<ConfigMap, Pod>(book => new LabelSelector { MatchLabels = LabelsOf(book.Name) });
            EnqueueOnChange(books);
        }

        public static Dictionary<string, string> LabelsOf(string book) => new() { ["book"] = book };

        protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
        {
            if (_books.Get(key) is not { } book) return;
            var (pods, upToDate) = await _pods.ClaimAsync(book, cancellationToken);
            if (!upToDate) return;
            var missing = int.Parse(book.Data!["guests"], CultureInfo.InvariantCulture) - pods.Count(p => !p.IsBeingDeleted);
            var template = new PodTemplateSpec { Metadata = new ObjectMeta { Labels = LabelsOf(book.Name) } };
            var failure = missing > 0
                ? await _pods.CreateAsync(book, [.. Enumerable.Repeat(PodFromTemplate.Create(template, book), missing)], cancellationToken)
                : await _pods.DeleteAsync(book, [.. pods.Take(-missing)], cancellationToken);
            if (failure is not null) throw failure;
        }
    }
}
