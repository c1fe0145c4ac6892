using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>The server's own loops while objects cannot be decrypted.</summary>
public sealed partial class StaleCacheTests
{
    private const string Encrypted = "k8s:enc:aesgcm:v1:lost:0123456789";
    private const string Things = "things.example.com";

    private const string ThingsDefinition = """
        {"metadata":{"name":"things.example.com","uid":"a"},
         "spec":{"group":"example.com","scope":"Namespaced","names":{"plural":"things","kind":"Thing"},
          "versions":[{"name":"v1","served":true,"storage":true}]},
         "status":{"acceptedNames":{"plural":"things","singular":"thing","kind":"Thing","listKind":"ThingList"},
          "conditions":[{"type":"Established","status":"True"}]}}
        """;

    private static ResourceDescriptor Definitions => CustomResourceDefinitionResource.Descriptor;

    [Fact]
    public async Task An_unreadable_Service_does_not_stop_the_loops_that_follow_Services()
    {
        Store(ServiceResource.Descriptor, "default", "lost", Encrypted);

        await new ChangeSignal(_storage.Caches, [ServiceResource.Descriptor], TimeProvider.System).WaitAsync(TimeSpan.Zero, default);

        Assert.Equal(1, _storage.Caches.For(ServiceResource.Descriptor).UnreadableCount);
    }

    [Fact]
    public async Task An_unreadable_definition_does_not_keep_the_others_from_being_served()
    {
        Store(Definitions, "", Things, ThingsDefinition);
        Store(Definitions, "", "others.example.com", Encrypted);
        var serving = new DefinitionServing(_storage.Served, null!, NullLogger.Instance);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new DefinitionFeed(_storage.Caches, TimeProvider.System, NullLogger.Instance).RunAsync(async (definitions, _) =>
            {
                serving.Apply(definitions);
                await stop.CancelAsync();
                return true;
            }, stop.Token));

        Assert.NotNull(await FindServedAsync("things"));
        Assert.Null(await FindServedAsync("absent"));
        Assert.Equal(500, (await Assert.ThrowsAsync<StatusException>(() => FindServedAsync("others"))).Code);
    }

    [Fact]
    public async Task A_resource_is_served_from_the_first_time_that_its_definition_is_readable()
    {
        Store(Definitions, "", Things, ThingsDefinition);
        ObjectSnapshot readable = await _storage.Reader.SnapshotAsync(Definitions, default);
        var unreadable = new ObjectSnapshot(readable.Revision, readable.LastChange, readable.Items.Without(Things))
        {
            Unreadable = UnreadableObjects.None.With(Things, new KeyValue()),
        };
        var serving = new DefinitionServing(_storage.Served, null!, NullLogger.Instance);

        serving.Apply(unreadable);
        serving.Apply(readable);
        serving.Apply(unreadable with { LastChange = 100 });

        Assert.NotNull(await FindServedAsync("things"));
    }

    [Fact]
    public async Task An_unreadable_APIService_neither_delays_the_start_nor_counts_as_deleted()
    {
        ResourceDescriptor services = APIServiceResource.Descriptor;
        Store(services, "", "v1.example.com", Encrypted);
        Store(services, "", "v2.example.com", """
            {"metadata":{"name":"v2.example.com"},"spec":{"group":"example.com","version":"v2","service":{"namespace":"a","name":"b"}}}
            """);
        var apis = new AggregatedApis();
        var loop = new AggregationLoop(apis, _storage.Caches, _storage.Reader, new InMemoryObjects(), null, _ => true, TimeProvider.System,
            NullLogger.Instance);

        await Assert.ThrowsAsync<StatusException>(() => loop.SyncAsync(all: true, default)); // the local APIServices cannot be updated
        Assert.True(loop.IsStarted);
        Assert.Equal(500, (await Assert.ThrowsAsync<StatusException>(() => FindServedAsync("things"))).Code);

        var key = ByteString.CopyFromUtf8(_storage.Keys.Key(services, "", "v2.example.com"));
        var lost = new KeyValue { Key = key, Value = ByteString.CopyFromUtf8(Encrypted), ModRevision = 100 };
        _storage.Caches.For(services).Receive([new Event { Kv = lost }]);
        await Assert.ThrowsAsync<StatusException>(() => loop.SyncAsync(all: true, default));
        Assert.NotNull(apis.Find("example.com", "v2"));
    }

    /// <summary>The namespace controller does not finish a deletion while a version is stale.</summary>
    [Fact]
    public async Task Discovery_reports_the_APIs_that_have_never_been_readable_as_stale()
    {
        Store(Definitions, "", Things, ThingsDefinition);
        Store(Definitions, "", "others.example.com", Encrypted);
        Store(APIServiceResource.Descriptor, "", "v1.lost.io", Encrypted);
        var (apis, serving) = (new AggregatedApis(), new DefinitionServing(_storage.Served, null!, NullLogger.Instance));
        var documents = new PublishedDocuments(_storage.Served, apis, "10.0.0.1:6443", "v1.36.0");
        var loop = new AggregationLoop(apis, _storage.Caches, _storage.Reader, new InMemoryObjects(), null, _ => true, TimeProvider.System,
            NullLogger.Instance);
        ObjectSnapshot definitions = await _storage.Reader.SnapshotAsync(Definitions, default);

        serving.Apply(definitions);
        await Assert.ThrowsAsync<StatusException>(() => loop.SyncAsync(all: true, default)); // the local APIServices cannot be updated
        Assert.Equal(["example.com/v1=Current", "example.com/unreadable=Stale", "lost.io/v1=Stale"], await DiscoverAsync());

        serving.Apply(definitions with { Unreadable = UnreadableObjects.None });
        Assert.Equal(["example.com/v1=Current", "lost.io/v1=Stale"], await DiscoverAsync());

        async Task<IEnumerable<string>> DiscoverAsync()
        {
            using var body = new MemoryStream();
            var http = new DefaultHttpContext { Request = { Method = "GET", Path = "/apis" }, Response = { Body = body } };
            http.Request.Headers.Accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
            Assert.True(await documents.TryHandleAsync(http));
            await http.Response.CompleteAsync();
            return JsonNode.Parse(body.ToArray())!["items"]!.AsArray()
                .Where(group => (string?)group!["metadata"]!["name"] is "example.com" or "lost.io")
                .SelectMany(group => group!["versions"]!.AsArray()
                    .Select(version => $"{group["metadata"]!["name"]}/{version!["version"]}={version["freshness"]}"));
        }
    }

    private Task<ResourceDescriptor?> FindServedAsync(string resource) =>
        _storage.Served.FindAddedAsync("example.com", "v1", resource, default).AsTask();

    private void Store(ResourceDescriptor resource, string ns, string name, string value) =>
        _app.Services.GetRequiredService<SilentStore>().Set(_storage.Keys.Key(resource, ns, name), value);
}
