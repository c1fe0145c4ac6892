using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>The objects of a definition are deleted before it. A conversion webhook that fails can prevent that.</summary>
public sealed class DefinitionDeletionTests : IDisposable
{
    private const string Group = "apiextensions.k8s.io";
    private const string Definitions = "customresourcedefinitions";

    private readonly InMemoryObjects _objects = new();
    private readonly StorageParts _storage = new(
        new ApiServerOptions { Store = new StoreOptions { Servers = ["http://127.0.0.1:1"] } }, TimeProvider.System,
        NullLoggerFactory.Instance);
    private readonly DefinitionServing _serving;

    public DefinitionDeletionTests() =>
        _serving = new DefinitionServing(_storage.Served, FakeWebhook.Clients(_objects), NullLogger.Instance);

    public void Dispose() => _storage.Dispose();

    [Fact]
    public async Task The_conversion_can_be_repaired_during_the_deletion()
    {
        ResourceDescriptor before = await ServeAsync("peers", 1, "dead", isDeleted: false);
        Assert.Same(before, await ServeAsync("peers", 1, "dead"));
        Assert.NotSame(before, await ServeAsync("peers", 2, "alive"));
    }

    [Fact]
    public async Task No_object_is_created_during_or_after_the_deletion()
    {
        ResourceStrategy strategy = (await ServeAsync("peers", 1, "alive", isDeleted: false)).Strategy;
        await CreateAsync(_objects);
        await ServeAsync("peers", 2, "alive");
        await Assert.ThrowsAsync<StatusException>(() => CreateAsync(_objects));
        await Assert.ThrowsAsync<StatusException>(() => CreateAsync(new InMemoryObjects()));

        Task CreateAsync(InMemoryObjects objects) =>
            strategy.BeginCreateAsync(Requests.Context(objects, Group, Definitions, "create"), new(Requests.Json("{}")), default).AsTask();
    }

    [Fact]
    public async Task The_schema_can_be_changed_during_the_deletion() =>
        Assert.NotSame(await ServeAsync("peers", 2, "alive"), await ServeAsync("peers", 3, "alive"));

    [Fact]
    public async Task Objects_that_cannot_be_deleted_do_not_stop_the_deletion_of_other_definitions()
    {
        _objects.With(await ServeAsync("bad", 1, "dead"), """{"metadata":{"name":"x"}}""");
        _objects.With(await ServeAsync("good", 1, "alive"), """{"metadata":{"name":"x"}}""");
        var writer = new FailingDeletes(_objects, "bad", Task.CompletedTask);
        var cleanup = new DefinitionCleanup(_serving, _objects, writer, TimeProvider.System) { MaxWait = Timeout.InfiniteTimeSpan };

        Assert.False(await cleanup.RunAsync(await SnapshotAsync(), default));

        var bad = (await SnapshotAsync()).Find("", "bad.example.com")!.Parse();
        Assert.Single(bad["metadata"]!["finalizers"]!.AsArray());
        Assert.Equal("could not issue all deletes: no answer", (string)bad["status"]!["conditions"]![1]!["message"]!);
        Assert.Empty((await SnapshotAsync()).Find("", "good.example.com")!.ToObject().Metadata.Finalizers);
    }

    [Fact]
    public async Task An_error_that_varies_is_reported_once_a_minute()
    {
        _objects.With(await ServeAsync("bad", 1, "dead"), """{"metadata":{"name":"x"}}""");
        var (time, attempts) = (new FakeTimeProvider(), 0);
        var writer = new FailingDeletes(_objects, "bad", Task.CompletedTask)
        {
            BeforeDelete = () => throw ApiErrors.ServiceUnavailable($"attempt {++attempts}"),
        };
        var cleanup = new DefinitionCleanup(_serving, _objects, writer, time) { MaxWait = Timeout.InfiniteTimeSpan };

        foreach (int reported in (int[])[1, 1, 3, 3])
        {
            await cleanup.RunAsync(await SnapshotAsync(), default);
            var bad = (await SnapshotAsync()).Find("", "bad.example.com")!.Parse();
            Assert.Equal($"could not issue all deletes: attempt {reported}", (string)bad["status"]!["conditions"]![1]!["message"]!);
            time.Advance(TimeSpan.FromSeconds(40));
        }
    }

    [Fact]
    public async Task A_webhook_that_does_not_answer_does_not_delay_the_deletion_of_other_definitions()
    {
        _objects.With(await ServeAsync("bad", 1, "slow"), """{"metadata":{"name":"x"}}""");
        _objects.With(await ServeAsync("good", 1, "alive"), """{"metadata":{"name":"x"}}""");
        var timeout = new TaskCompletionSource();
        var cleanup = new DefinitionCleanup(_serving, _objects, new FailingDeletes(_objects, "bad", timeout.Task), TimeProvider.System)
        {
            MaxWait = TimeSpan.FromMilliseconds(5),
        };

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while ((await SnapshotAsync()).Find("", "good.example.com")!.ToObject().Metadata.Finalizers.Count > 0)
        {
            Assert.False(await cleanup.RunAsync(await SnapshotAsync(), default).AsTask().WaitAsync(limit.Token));
            await Task.Delay(1, limit.Token);
        }
        timeout.SetResult();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_late_cleanup_does_not_delete_the_objects_of_a_new_definition_with_the_same_name(bool hasListed)
    {
        ResourceDescriptor peers = await ServeAsync("peers", 1, "alive");
        _objects.With(peers, """{"metadata":{"name":"x","uid":"old"}}""");
        ObjectSnapshot stale = await SnapshotAsync();
        if (!hasListed) Recreate();
        var writer = new FailingDeletes(_objects, "other", Task.CompletedTask) { BeforeDelete = Recreate };

        await new DefinitionCleanup(_serving, _objects, writer, TimeProvider.System) { MaxWait = Timeout.InfiniteTimeSpan }
            .RunAsync(stale, default);

        Assert.NotNull(await _objects.FindAsync(peers, "", "x", default));

        void Recreate() => _objects.With(Group, Definitions, """{"metadata":{"name":"peers.example.com","uid":"new"}}""")
            .With(peers, """{"metadata":{"name":"x","uid":"new"}}""");
    }

    /// <summary>Another server may have seen only the first one.</summary>
    [Fact]
    public async Task A_kind_belongs_to_the_definition_that_was_stored_first()
    {
        foreach (string plural in (string[])["b", "a"])
            await _objects.CreateAsync(null, _objects.Resource(Group, Definitions), new ApiObject(Requests.Json($$$"""
                {"metadata":{"name":"{{{plural}}}.example.com"},"spec":{"group":"example.com","versions":[{"name":"v1","storage":true}],
                 "names":{"plural":"{{{plural}}}","kind":"Thing"} } }
                """)), default);

        await new DefinitionAcceptance(_objects, TimeProvider.System).RunAsync(await SnapshotAsync(), default);

        Assert.Equal(["", "Thing"], KnownDefinition.All(await SnapshotAsync()).Select(d => d.Object.Status!.AcceptedNames!.Kind));
    }

    [Fact]
    public async Task A_definition_whose_plural_is_taken_keeps_its_kind()
    {
        foreach (var (plural, kind, shortName) in new[] { ("as", "A", "bs"), ("bs", "Thing", "b"), ("cs", "Thing", "c") })
            _objects.With(Group, Definitions, $$$"""
                {"metadata":{"name":"{{{plural}}}.example.com"},"spec":{"group":"example.com","versions":[{"name":"v1","storage":true}],
                 "names":{"plural":"{{{plural}}}","kind":"{{{kind}}}","shortNames":["{{{shortName}}}"]} } }
                """);

        await new DefinitionAcceptance(_objects, TimeProvider.System).RunAsync(await SnapshotAsync(), default);

        Assert.Equal(["A", "Thing", ""], KnownDefinition.All(await SnapshotAsync()).Select(d => d.Object.Status!.AcceptedNames!.Kind));
    }

    /// <returns>The resource of the definition.</returns>
    private async Task<ResourceDescriptor> ServeAsync(string plural, int generation, string host, bool isDeleted = true)
    {
        string deletion = isDeleted ? """ "deletionTimestamp":"2026-01-01T00:00:00Z", """ : "";
        _objects.With(Group, Definitions, $$$"""
            {"metadata":{"name":"{{{plural}}}.example.com","uid":"{{{plural}}}","generation":{{{generation}}},{{{deletion}}}
              "finalizers":["customresourcecleanup.apiextensions.k8s.io"]},
             "spec":{"group":"example.com","scope":"Cluster","names":{"plural":"{{{plural}}}","kind":"{{{plural}}}"},
              "conversion":{"strategy":"Webhook","webhook":{
               "clientConfig":{"url":"https://{{{host}}}.example.com"},"conversionReviewVersions":["v1"]}},
              "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object"} } }]},
             "status":{"acceptedNames":{"plural":"{{{plural}}}","kind":"{{{plural}}}"},
              "conditions":[{"type":"Established","status":"True"}]}}
            """);
        ObjectSnapshot all = await SnapshotAsync();
        _serving.Apply(all);
        return _serving.Find(KnownDefinition.All(all).Single(d => d.Spec.Names!.Plural == plural))!;
    }

    private ValueTask<ObjectSnapshot> SnapshotAsync() => _objects.SnapshotAsync(_objects.Resource(Group, Definitions), default);

    private sealed class FailingDeletes(InMemoryObjects objects, string plural, Task timeout) : IObjectWriter
    {
        public Action? BeforeDelete { get; init; }

        public ValueTask<ApiObject> CreateAsync(RequestContext? cause, ResourceDescriptor resource, ApiObject obj,
            CancellationToken cancellationToken) => objects.CreateAsync(cause, resource, obj, cancellationToken);

        public ValueTask<ApiObject> UpdateAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name,
            Action<ApiObject> change, CancellationToken cancellationToken, string subresource = "") =>
                objects.UpdateAsync(cause, resource, ns, name, change, cancellationToken, subresource);

        public ValueTask ApplyStatusAsync(ResourceDescriptor resource, ApiObject configuration, string manager,
            CancellationToken cancellationToken) => objects.ApplyStatusAsync(resource, configuration, manager, cancellationToken);

        public async ValueTask DeleteAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name,
            DeleteOptions? options, CancellationToken cancellationToken)
        {
            BeforeDelete?.Invoke();
            if (resource.Resource == plural)
            {
                await timeout;
                throw ApiErrors.ServiceUnavailable("no answer");
            }
            await objects.DeleteAsync(cause, resource, ns, name, options, cancellationToken);
        }
    }
}
