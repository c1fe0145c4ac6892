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
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Selectors;
using Mvccpb;
using static MiniKube.ApiServer.Tests.Storage.StoredObjects;

namespace MiniKube.ApiServer.Tests.Storage.Encryption;

/// <summary>Servers with different keys on one store.</summary>
public sealed class EncryptedStorageTests : IAsyncLifetime
{
    private const string Old = "{aesgcm: {keys: [" + EncryptionTests.Key1 + "]}}";
    private const string New = "{aesgcm: {keys: [" + EncryptionTests.Key2 + "]}}";

    private readonly TestFiles _files = new();
    private readonly FakeKms _kms = new();
    private readonly List<StorageParts> _servers = [];
    private WebApplication _app = null!;

    private string Plugin => $"{{kms: {{apiVersion: v2, name: vault, endpoint: 'unix://{_files["kms.sock"]}', timeout: 1m}}}}";

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<SilentStore>().AddSingleton<SilentKv>().AddSingleton(_kms).AddRouting().AddGrpc();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k =>
        {
            k.Listen(System.Net.IPAddress.Loopback, 0, l => l.Protocols = HttpProtocols.Http2);
            k.ListenUnixSocket(_files["kms.sock"], l => l.Protocols = HttpProtocols.Http2);
        });
        _app = builder.Build();
        _app.UseRouting();
        _app.MapGrpcService<SilentKv>();
        _app.MapGrpcService<FakeKms>();
        await _app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _servers.ForEach(s => s.Dispose());
        await _app.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task An_update_without_a_change_is_written_only_to_replace_an_old_key()
    {
        await CreateAsync(Server(Old), "default", "a");
        StorageParts server = Server($"{New}, {Old}");

        string rewritten = await TouchAsync(server, "a");

        Assert.StartsWith("k8s:enc:aesgcm:v1:two:", (await StoredAsync(server, "default", "a")).Value.ToStringUtf8(),
            StringComparison.Ordinal);
        Assert.Equal(rewritten, await TouchAsync(server, "a"));
    }

    [Theory]
    [InlineData(New)]
    [InlineData(null)]
    public async Task An_object_without_a_key_is_neither_absent_nor_overwritten(string? providers)
    {
        await CreateAsync(Server(Old), "default", "a");
        StorageParts server = Server(providers);
        await CreateAsync(server, "default", "b");
        await CreateAsync(server, "other", "c");
        KindCache cache = await LoadedAsync(server);
        ObjectSnapshot snapshot = cache.Snapshot();
        KeyValue before = await StoredAsync(server, "default", "a");

        Func<object?>[] reads =
        [
            () => snapshot.Find("default", "a"), () => snapshot.Items, () => snapshot.InNamespace("default"), () =>
                Filter("").CandidatesIn(snapshot),
            () => Filter("", "a").CandidatesIn(snapshot), () => cache.WatchFromNow(Filter("default"), false, out _),
            () => cache.Watch(snapshot.Revision, Filter("default"), false, out _),
        ];
        Assert.All(reads, read => Assert.Equal(500, Assert.Throws<StatusException>(read).Code));
        Assert.Equal(500, await CodeAsync(cache.AtAsync(snapshot.Revision, "default", "", 0, default).AsTask()));
        Assert.Equal(500, await CodeAsync(TouchAsync(server, "a")));
        Assert.Equal(500, await CodeAsync(
            server.Registry.DeleteAsync(Context("default", "a"), "default", "a", new DeleteOptions(), NoAdmission.Instance, default)));
        Assert.Equal(409, await CodeAsync(CreateAsync(server, "default", "a")));
        Assert.Equal(before, await StoredAsync(server, "default", "a"));
        Assert.NotNull(Filter("default", "b").CandidatesIn(snapshot).Find("default/b"));
        Assert.Single(snapshot.InNamespace("other"));
    }

    [Fact]
    public async Task A_watch_ends_without_an_event_when_an_object_becomes_unreadable()
    {
        StorageParts server = Server(Old);
        await CreateAsync(server, "default", "a");
        KindCache cache = await LoadedAsync(server);
        using CacheWatcher affected = cache.WatchFromNow(Filter("default"), false, out ObjectSnapshot listed);
        using CacheWatcher other = cache.WatchFromNow(Filter("other"), false, out _);
        await TouchAsync(Server($"{New}, {Old}"), "a");
        KeyValue stored = await StoredAsync(server, "default", "a");

        cache.Receive([new Event { Kv = stored }]);

        Assert.False(await affected.WaitAsync(default));
        Assert.Equal((1, 1), (cache.WatcherCount, cache.UnreadableCount));

        // The client has missed this deletion, so it must list again.
        cache.Receive([new Event { Type = Event.Types.EventType.Delete, Kv = new KeyValue { Key = stored.Key, ModRevision = 100 } }]);
        Assert.True(Assert.Throws<StatusException>(() => cache.Watch(listed.Revision, Filter("default"), false, out _)).IsExpired);
        Assert.Equal(0, cache.Snapshot().Items.Count);
    }

    [Fact]
    public async Task A_plugin_is_asked_once_for_all_objects_of_another_server()
    {
        StorageParts writer = Server(Plugin);
        foreach (string name in new[] { "a", "b", "c" }) await CreateAsync(writer, "default", name);

        Assert.Equal(3, (await LoadedAsync(writer)).Snapshot().Items.Count);
        Assert.Equal(3, (await LoadedAsync(Server(Plugin))).Snapshot().Items.Count);
        Assert.Equal(1, _kms.Decryptions);
    }

    [Fact]
    public async Task A_plugin_is_used_through_a_slow_link()
    {
        await using var link = new SlowLink(new System.Net.Sockets.UnixDomainSocketEndPoint(_files["kms.sock"]),
            new System.Net.Sockets.UnixDomainSocketEndPoint(_files["slow.sock"]));
        string distant = Plugin.Replace("kms.sock", "slow.sock", StringComparison.Ordinal);

        await CreateAsync(Server(distant), "default", "a");

        Assert.Equal(1, (await LoadedAsync(Server(distant))).Snapshot().Items.Count);
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Fact]
    public async Task A_change_waits_for_its_key()
    {
        StorageParts reader = Server(Plugin);
        KindCache cache = await LoadedAsync(reader);
        await CreateAsync(Server(Plugin), "default", "a");
        Event[] changes = [new() { Kv = await StoredAsync(reader, "default", "a") }];

        await reader.Caches.Feed.BeforeChanges(changes);
        reader.Caches.Feed.OnChange(changes);

        Assert.NotNull(cache.Snapshot().Find("default", "a"));
    }

    [Fact]
    public async Task Objects_are_readable_again_when_the_plugin_is_back()
    {
        await CreateAsync(Server(Plugin), "default", "a");
        _kms.IsDown = true;
        StorageParts server = Server(Plugin);
        Assert.Equal(1, (await LoadedAsync(server)).UnreadableCount);
        Assert.Contains("sealed", await server.Encryption.CheckAsync(default), StringComparison.Ordinal);
        Assert.Equal(503, await CodeAsync(CreateAsync(server, "default", "b")));

        _kms.IsDown = false;
        _files.Time.Advance(TimeSpan.FromSeconds(5));
        await server.Caches.RetryUnreadableAsync();

        Assert.NotNull((await LoadedAsync(server)).Snapshot().Find("default", "a"));
        Assert.Null(await server.Encryption.CheckAsync(default));
    }

    [Fact]
    public async Task A_new_key_of_the_plugin_is_used_and_an_unconfirmed_one_expires()
    {
        StorageParts server = Server(Plugin);
        string created = (await CreateAsync(server, "default", "a")).Metadata.ResourceVersion;
        Assert.Equal(created, await TouchAsync(server, "a"));

        _kms.KeyId = "2";
        _files.Time.Advance(TimeSpan.FromSeconds(30));
        await server.Encryption.CheckAsync(default);
        Assert.NotEqual(created, await TouchAsync(server, "a"));

        _kms.IsDown = true;
        _files.Time.Advance(TimeSpan.FromMinutes(2));
        await CreateAsync(server, "default", "b");
        _files.Time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal(503, await CodeAsync(CreateAsync(server, "default", "c")));
    }

    [Theory]
    [InlineData("aesgcm")]
    [InlineData("aescbc")]
    [InlineData("secretbox")]
    [InlineData("kms")]
    public async Task What_Kubernetes_has_encrypted_is_read(string provider)
    {
        string[] recorded = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Storage/testdata/encrypted-by-kubernetes.txt"))
            .Select(line => line.Split(' ')).Single(columns => columns[1] == provider);
        var stored = new KeyValue
        {
            Key = ByteString.CopyFromUtf8($"/registry/{recorded[0]}/default/by-29001"),
            Value = ByteString.FromBase64(recorded[2]),
        };
        StoreEncryption encryption = Server(provider == "kms" ? Plugin : $"{{{provider}: {{keys: [{EncryptionTests.Key1}]}}}}").Encryption;

        await encryption.FetchKeysAsync(ConfigMaps, [stored]);

        Assert.Equal("by-29001", ObjectCodec.Read(ConfigMaps, encryption.Decrypt(ConfigMaps, stored).Value.Span, 1).Metadata.Name);
    }

    [Fact]
    public async Task Encrypted_protobuf_is_read_and_cached()
    {
        StorageParts server = Server($"{{aescbc: {{keys: [{EncryptionTests.Key1}]}}}}");
        string key = server.Keys.Key(ConfigMaps, "default", "a");
        byte[] plain = ProtobufForm.Of(ConfigMaps.Schema).Encode("""{"metadata":{"name":"a","uid":"u"}}"""u8).ToArray();
        await server.Client.PutAsync(key, 0, await server.Encryption.EncryptAsync(ConfigMaps, key, plain, default), 0, default);

        Assert.Equal("u", (await server.Registry.GetAsync(ConfigMaps, "default", "a", default))?.Metadata.Uid);
        Assert.Equal("u", (await LoadedAsync(server)).Peek("default", "a")?.Uid);
    }

    private static async Task<int> CodeAsync(Task request) => (await Assert.ThrowsAsync<StatusException>(() => request)).Code;

    private static ObjectFilter Filter(string ns, string? name = null) =>
        new(ConfigMaps, ns, Selector.Everything, name is null ? FieldSelector.Everything : FieldSelector.Equal("metadata.name", name));

    private static RequestContext Context(string ns, string name) =>
        Requests.Context(new InMemoryObjects(), "", "configmaps", ns: ns, name: name);

    private static Task<ApiObject> CreateAsync(StorageParts server, string ns, string name) =>
        server.Registry.CreateAsync(Context(ns, name),
        new ApiObject(Requests.Json($$$"""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"{{{name}}}"}}""")),
            NoAdmission.Instance,
        default);

    /// <returns>The resourceVersion after an update that changes nothing.</returns>
    private static async Task<string> TouchAsync(StorageParts server, string name)
    {
        var request = new UpdateRequest { Namespace = "default", Name = name, Change = old => ValueTask.FromResult(old!) };
        return (await server.Registry.UpdateAsync(Context("default", name), request, NoAdmission.Instance, default)).Object.Metadata
            .ResourceVersion;
    }

    private static async Task<KeyValue> StoredAsync(StorageParts server, string ns, string name) =>
        (await server.Client.GetAsync(server.Keys.Key(ConfigMaps, ns, name), 0, default)).Value!;

    private static async Task<KindCache> LoadedAsync(StorageParts server)
    {
        KindCache cache = server.Caches.For(ConfigMaps);
        await cache.EnsureLoadedAsync(default);
        return cache;
    }

    /// <param name="providers">Null for a server without encryption.</param>
    private StorageParts Server(string? providers)
    {
        var patient = TimeSpan.FromMinutes(5);
        string address = _app.Urls.First(u => u.Contains("127.0.0.1", StringComparison.Ordinal));
        string file = providers is null
            ? ""
            : _files.Write("encryption.yaml", EncryptionTests.File($"{{resources: [configmaps], providers: [{providers}]}}"));
        var options = new ApiServerOptions
        {
            Store = new StoreOptions { Servers = [address], AttemptTimeout = patient, ReadBudget = patient, WriteBudget = patient },
            Encryption = new EncryptionOptions { ConfigFile = file },
        };
        _servers.Add(new StorageParts(options, _files.Time, NullLoggerFactory.Instance));
        return _servers[^1];
    }
}
