using System.Text.Json;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    private const string ActiveNamespace = """{"metadata":{"uid":"a"}}""";

    [Theory]
    [InlineData(ActiveNamespace, 3, null)]
    [InlineData(ActiveNamespace, 1, null, true)]
    [InlineData(ActiveNamespace, 100, 429)]
    [InlineData("""{"metadata":{"uid":"a","deletionTimestamp":"2020-01-01T00:00:00Z"}}""", 1, 403)]
    [InlineData("""{"metadata":{"uid":"b"}}""", 1, 409)]
    [InlineData(null, 1, 404)]
    public async Task An_object_is_created_only_in_the_namespace_that_admitted_it(string? changed, int times, int? code, bool fails = false)
    {
        const string Key = "/registry/namespaces/default";
        var store = _app.Services.GetRequiredService<SilentStore>();
        store.Set(Key, ActiveNamespace);
        store.OnWrite = () =>
        {
            if (times-- <= 0) return;
            store.Set(Key, changed);
            if (!fails) return;
            // After a failed attempt, the server waits for its watch to show whether the object was created.
            _app.Services.GetRequiredService<SilentWatch>().Responses.Writer.TryWrite(new() { Header = new() { Revision = 100 } });
            throw new RpcException(new(StatusCode.Unavailable, "etcdserver: leader changed"));
        };
        var context = CreationContext();
        var obj = new ApiObject(Requests.Json("""{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"new"}}"""));

        var refusal = (StatusException?)await Record.ExceptionAsync(
            () => _storage.Registry.CreateAsync(context, obj, new AdmissionGate([new NamespaceLifecycle()], []), default));

        Assert.Equal(code, refusal?.Code);
        Assert.Equal(code is null, await _storage.Registry.GetAsync(StoredObjects.ConfigMaps, "default", "new", default) is not null);
    }

    [Theory]
    [InlineData("""{"metadata":{"uid":"a"}}""", null)]
    [InlineData("""{"metadata":{"uid":"a","deletionTimestamp":"2020-01-01T00:00:00Z"}}""", 403)]
    [InlineData("""{"metadata":{"uid":"b"}}""", 403)]
    [InlineData(null, 403)]
    public async Task An_object_is_created_only_while_the_store_has_its_definition(string? stored, int? code)
    {
        const string Name = "things.example.com";
        ResourceDescriptor definitions = CustomResourceDefinitionResource.Descriptor;
        _app.Services.GetRequiredService<SilentStore>().Set(_storage.Keys.Key(definitions, "", Name), stored);
        var strategy = new CustomResourceStrategy(new() { Name = Name, Uid = "a" }, StoredObjects.ConfigMaps.Type,
            new Dictionary<string, Func<JsonElement, string>>());
        RequestContext context = Context(StoredObjects.ConfigMaps with { Strategy = strategy });
        ((InMemoryObjects)context.Objects).With(definitions, """
            {"metadata":{"name":"things.example.com","uid":"a"},
             "spec":{"group":"example.com","names":{"plural":"things","kind":"Thing"},"versions":[{"name":"v1","storage":true}]}}
            """);

        var refusal = (StatusException?)await Record.ExceptionAsync(
            () => _storage.Registry.CreateAsync(context, Named("new"), NoAdmission.Instance, default));

        Assert.Equal(code, refusal?.Code);
        Assert.Equal(code is null, await _storage.Registry.GetAsync(StoredObjects.ConfigMaps, "default", "new", default) is not null);
    }

    [Fact]
    public async Task A_namespace_that_was_created_again_is_not_taken_for_its_terminating_predecessor()
    {
        const string Key = "/registry/namespaces/default";
        var (store, context) = (_app.Services.GetRequiredService<SilentStore>(), CreationContext());
        store.Set(Key, """{"metadata":{"uid":"old","deletionTimestamp":"2020-01-01T00:00:00Z"}}""");
        await _storage.Caches.LoadAsync(_storage.Caches.For(context.Objects.Resource("", "namespaces")), default);
        store.Set(Key, ActiveNamespace);

        await _storage.Registry.CreateAsync(context, Named("new"), new AdmissionGate([new NamespaceLifecycle()], []), default);

        Assert.NotNull(await _storage.Registry.GetAsync(StoredObjects.ConfigMaps, "default", "new", default));
    }

    private RequestContext CreationContext() => new()
    {
        User = Context("create", "new", false).User,
        Verb = "create",
        Resource = StoredObjects.ConfigMaps,
        Namespace = "default",
        Time = TimeProvider.System,
        Objects = new CacheReader(_storage.Caches, _storage.Registry),
        Writer = new InMemoryObjects(),
        Services = _app.Services,
    };
}
