using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>The cache has an object as it was and the store as it is: every answer must be about the latter.</summary>
public sealed partial class StaleCacheTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _end = new();
    private WebApplication _app = null!;
    private StorageParts _storage = null!;
    private Task _following = Task.CompletedTask;

    /// <summary>The caches are filled when "cached" says off.</summary>
    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<SilentStore>().AddSingleton<SilentKv>().AddSingleton<SilentWatch>().AddRouting().AddGrpc();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(
            k => k.Listen(System.Net.IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2));
        _app = builder.Build();
        _app.UseRouting();
        _app.MapGrpcService<SilentKv>();
        _app.MapGrpcService<SilentWatch>();
        await _app.StartAsync();
        var options = new ApiServerOptions { Store = Patient([_app.Urls.First()]) };
        _storage = new StorageParts(options, TimeProvider.System, NullLoggerFactory.Instance);
        // Open the connection with a read, which is retried if connecting times out. A create cannot be retried until the feed runs.
        await _storage.Registry.GetAsync(StoredObjects.ConfigMaps, "default", "cached", default);
        await CreateAsync("cached");
        _following = _storage.Caches.Feed.RunAsync(_end.Token);
        await _storage.Caches.Feed.Started; // loading waits only three seconds for this
        await _storage.Caches.LoadAsync(Cache, default);
        while (!_storage.Caches.Feed.IsConnected) await Task.Delay(10);
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _following;
        _storage.Dispose();
        await _app.DisposeAsync();
        _end.Dispose();
    }

    /// <summary>As when a lease expires that many events were written with.</summary>
    [Fact]
    public void Several_objects_may_be_deleted_in_one_revision()
    {
        foreach ((string name, long revision) in new[] { ("x", 100L), ("y", 101L) })
            Cache.Receive(
                [Change(Event.Types.EventType.Put, name, revision, $$"""{"metadata":{"namespace":"default","name":"{{name}}"} }""")]);
        _storage.Caches.Feed.OnChange(
            [Change(Event.Types.EventType.Delete, "x", 102, ""), Change(Event.Types.EventType.Delete, "y", 102, "")]);

        Assert.Equal(["cached"], Cache.Snapshot().Items.Range().Select(o => o.Name));
    }

    [Fact]
    public async Task An_object_that_cannot_be_read_is_not_taken_for_absent()
    {
        await CreateAsync("unreadable");
        Cache.Receive([Change(Event.Types.EventType.Put, "unreadable", 100, "{")]);

        Assert.True(await Cache.IsLeftOutAsync("default", "unreadable", default));
        Assert.False(await Cache.IsLeftOutAsync("default", "absent", default));
    }

    [Fact]
    public async Task A_change_back_to_what_is_cached_is_written()
    {
        await SetAsync("cached", "on");
        JsonObject answer = await SetAsync("cached", "off");

        Assert.Equal("off", Value(await StoredAsync("cached")));
        Assert.Equal(Version(await StoredAsync("cached")), Version(answer));
    }

    [Fact]
    public async Task A_change_to_what_is_there_answers_with_the_present_object()
    {
        string version = Version(await SetAsync("cached", "on"));

        Assert.Equal(version, Version(await SetAsync("cached", "on")));
    }

    [Fact]
    public async Task A_dry_run_starts_from_the_present_object()
    {
        string version = Version(await SetAsync("cached", "on"));

        Assert.Equal(version, Version(await SetAsync("cached", "other", dryRun: true)));
        Assert.Equal("on", Value(await StoredAsync("cached")));
    }

    [Fact]
    public async Task What_is_gone_is_not_found_by_dry_runs_and_changes_to_what_was()
    {
        await DeleteAsync("cached");

        Assert.True((await Assert.ThrowsAsync<StatusException>(() => SetAsync("cached", "on", dryRun: true))).IsNotFound);
        Assert.True((await Assert.ThrowsAsync<StatusException>(() => SetAsync("cached", "off"))).IsNotFound);
        Assert.True((await Assert.ThrowsAsync<StatusException>(() => DeleteAsync("cached", dryRun: true))).IsNotFound);
    }

    [Fact]
    public async Task What_is_new_is_found_by_dry_runs()
    {
        await CreateAsync("new");

        Assert.True((await Assert.ThrowsAsync<StatusException>(() => CreateAsync("new", dryRun: true))).IsAlreadyExists);
        Assert.Equal("on", Value(await SetAsync("new", "on", dryRun: true)));
        Assert.True((await DeleteAsync("new", dryRun: true)).Gone);
    }

    [Fact]
    public async Task A_delete_that_is_under_way_is_that_of_the_present_object()
    {
        await HoldAsync("cached", "example.com/a");
        string marked = Version((await DeleteAsync("cached")).Object.Document);

        DeleteResult again = await DeleteAsync("cached");

        Assert.False(again.Gone);
        Assert.Equal(marked, Version(again.Object.Document));
    }

    [Fact]
    public async Task Preconditions_are_held_against_the_present_object()
    {
        string cached = Version(await StoredAsync("cached"));
        string present = Version(await SetAsync("cached", "on"));

        Assert.True((await Assert.ThrowsAsync<StatusException>(() => DeleteAsync("cached", cached))).IsConflict);
        Assert.True((await DeleteAsync("cached", present)).Gone);
    }

    /// <summary>Each attempt can call webhooks.</summary>
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task A_refused_change_is_tried_again_only_if_the_cache_was_behind(bool isBehind, int expected)
    {
        if (isBehind) await SetAsync("cached", "on");
        int attempts = 0;
        await Assert.ThrowsAsync<StatusException>(() => ChangeAsync("cached", _ => throw ApiErrors.BadRequest($"{++attempts}")));
        Assert.Equal(expected, attempts);
    }

    [Fact]
    public async Task Of_an_earlier_revision_a_page_is_read_and_not_all()
    {
        for (int i = 0; i < 5; i++)
            await CreateAsync($"new{i}");

        PastObjects past = await Cache.AtAsync(1, "default", "", 2, default);

        Assert.Equal(["cached", "new0"], past.Items.Range().Select(o => o.Name));
        Assert.Equal(4, past.Unread);
    }

    /// <summary>Otherwise a hundred requests for a large list would need a hundred times its memory, here and in the store.</summary>
    [Fact]
    public async Task Lists_of_an_earlier_revision_share_their_objects()
    {
        await CreateAsync("new");

        PastObjects first = await Cache.AtAsync(1, "default", "", 0, default);
        PastObjects second = await Cache.AtAsync(1, "default", "", 0, default);

        Assert.Equal(2, first.Items.Count);
        Assert.Same(Cache.Snapshot().Find("default", "cached"), first.Items.Find("default/cached"));
        Assert.Same(first.Items.Find("default/new"), second.Items.Find("default/new"));
    }

    [Fact]
    public void A_removed_resource_can_be_added_again()
    {
        _storage.Served.Change([StoredObjects.ConfigMaps], []);
        _storage.Served.Change([], [StoredObjects.ConfigMaps]);

        Assert.False(Cache.IsLoaded);
        Assert.Contains(Cache, _storage.Caches.All);
    }

    /// <summary>Otherwise it would be unknown whether the object uses what was allocated for it.</summary>
    [Fact]
    public async Task A_write_that_was_sent_is_completed_without_its_client()
    {
        using var client = new CancellationTokenSource();
        _app.Services.GetRequiredService<SilentStore>().OnWrite = client.Cancel;
        var obj = new ApiObject(Requests.Json("""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"new"}}"""));

        await _storage.Registry.CreateAsync(Context("create", "new", false), obj, NoAdmission.Instance, client.Token);

        Assert.True(client.IsCancellationRequested);
        Assert.Equal(Version(await StoredAsync("new")), obj.Metadata.ResourceVersion);
    }

    [Theory]
    [InlineData("/one/two/three/four")]
    [InlineData("registry/")]
    [InlineData("/")]
    public async Task Changes_reach_the_cache_whatever_the_prefix_of_the_keys(string prefix)
    {
        var options = new ApiServerOptions { Store = new StoreOptions { Servers = [_app.Urls.First()], Prefix = prefix } };
        using var storage = new StorageParts(options, TimeProvider.System, NullLoggerFactory.Instance);
        KindCache cache = storage.Caches.For(StoredObjects.ConfigMaps);
        await cache.EnsureLoadedAsync(default);
        Event change = Change(Event.Types.EventType.Put, "new", 100, """{"metadata":{"namespace":"default","name":"new"} }""");
        change.Kv.Key = ByteString.CopyFromUtf8(storage.Keys.Key(StoredObjects.ConfigMaps, "default", "new"));

        storage.Caches.Feed.OnChange([change]);

        Assert.StartsWith("/", storage.Keys.Root, StringComparison.Ordinal);
        Assert.NotNull(cache.Snapshot().Find("default", "new"));
    }

    private KindCache Cache => _storage.Caches.For(StoredObjects.ConfigMaps);

    private Task<ApiObject> CreateAsync(string name, bool dryRun = false) => _storage.Registry.CreateAsync(
        Context("create", name, dryRun),
        new ApiObject(Requests.Json($$$"""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"{{{name}}}"},"data":{"x":"off"}}""")),
        NoAdmission.Instance, default);

    private Task<JsonObject> SetAsync(string name, string value, bool dryRun = false) =>
        ChangeAsync(name, obj => obj["data"]!["x"] = value, dryRun);

    private Task<JsonObject> HoldAsync(string name, string finalizer) =>
        ChangeAsync(name, obj => obj["metadata"]!["finalizers"] = new JsonArray(finalizer));

    private async Task<JsonObject> ChangeAsync(string name, Action<JsonObject> change, bool dryRun = false)
    {
        var request = new UpdateRequest
        {
            Namespace = "default",
            Name = name,
            KeepsVersion = true,
            Change = old =>
            {
                change(old!.Edit());
                return ValueTask.FromResult(old!);
            },
        };
        return (await _storage.Registry.UpdateAsync(Context("patch", name, dryRun), request, NoAdmission.Instance,
            default)).Object.Document;
    }

    private Task<DeleteResult> DeleteAsync(string name, string? version = null, bool dryRun = false) => _storage.Registry.DeleteAsync(
        Context("delete", name, dryRun), "default", name,
        new DeleteOptions { Preconditions = new Preconditions { ResourceVersion = version } }, NoAdmission.Instance, default);

    private async Task<JsonObject> StoredAsync(string name) =>
        (await _storage.Registry.GetAsync(StoredObjects.ConfigMaps, "default", name, default))!.Document;

    /// <summary>A busy machine is not a store without a quorum.</summary>
    private static StoreOptions Patient(string[] servers)
    {
        var limit = TimeSpan.FromMinutes(1);
        return new StoreOptions { Servers = servers, AttemptTimeout = limit, ReadBudget = limit, WriteBudget = limit };
    }

    private static RequestContext Context(string verb, string name, bool dryRun)
    {
        RequestContext context = Requests.Context(new InMemoryObjects(), "", "configmaps", verb, name: name);
        return dryRun ? context.AsDryRun() : context;
    }

    private Event Change(Event.Types.EventType type, string name, long revision, string value) => new()
    {
        Type = type,
        Kv = new KeyValue
        {
            Key = ByteString.CopyFromUtf8($"{Cache.Folder}default/{name}"),
            Value = ByteString.CopyFromUtf8(value),
            ModRevision = revision,
        },
    };

    private static string Value(JsonObject obj) => (string)obj["data"]!["x"]!;

    private static string Version(JsonObject obj) => (string)obj["metadata"]!["resourceVersion"]!;
}
