using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>ConfigMaps are also served as v2, and the cache remembers their conversions.</summary>
public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task A_write_does_not_store_the_mistake_of_a_webhook_that_has_been_repaired()
    {
        ResourceDescriptor v2 = await ConvertWronglyOnceAsync();
        var request = new UpdateRequest
        {
            Namespace = "default",
            Name = "cached",
            KeepsVersion = true,
            Change = old =>
            {
                old!.Edit()["data"]!["y"] = "new";
                return ValueTask.FromResult(old);
            },
        };

        await _storage.Registry.UpdateAsync(Context(v2, "patch"), request, NoAdmission.Instance, default);

        Assert.Equal("""{"x":"off","y":"new"}""", (await StoredAsync("cached"))["data"]!.ToJsonString());
    }

    [Fact]
    public async Task A_get_does_not_repeat_the_mistake_of_a_webhook_that_has_been_repaired()
    {
        ResourceDescriptor v2 = await ConvertWronglyOnceAsync();
        var http = new DefaultHttpContext { Request = { QueryString = new("?resourceVersion=0") } };

        StoredObject found = await new GetVerb(_storage.Caches).FindAsync(new ApiRequest(http, default, Context(v2, "get"), []));

        Assert.Equal("off", Value(found.Parse()));
    }

    [Fact]
    public async Task A_read_shares_a_conversion_that_is_just_starting()
    {
        var converter = new Converter();
        var (v2, cached) = await ServeAsync(converter);
        (int conversions, Task second) = (0, Task.CompletedTask);
        converter.OnConversion = _ =>
        {
            if (++conversions == 1) second = v2.ToServedAsync(cached, default).AsTask();
        };

        await v2.ToServedAsync(cached, default);
        await second;

        Assert.Equal(1, conversions);
    }

    [Fact]
    public async Task A_failed_get_leaves_the_conversion_for_lists()
    {
        var converter = new Converter();
        var (v2, cached) = await ServeAsync(converter);
        StoredObject remembered = await v2.ToServedAsync(cached, default);
        converter.OnConversion = _ => throw new IOException("the webhook is down");

        await Assert.ThrowsAsync<IOException>(() => v2.ToServedAfreshAsync(cached, sharesGrown: true, default).AsTask());

        Assert.Same(remembered, Assert.Single(await v2.ToServedPrefixAsync([cached], default)));
    }

    [Theory]
    [InlineData("create")]
    [InlineData("update")]
    [InlineData("delete")]
    public async Task A_dry_run_is_converted_to_the_stored_version_and_back(string verb)
    {
        string version = Version(await HoldAsync("cached", "example.com/a"));
        var converter = new Converter { OnConversion = InStoredVersion(obj => obj["data"]!["x"] = "converted") };
        var (v2, _) = await ServeAsync(converter);

        ApiObject answer = await DryRunAsync(v2, verb);

        Assert.Equal(("v2", "converted"), ((string?)answer.Document["apiVersion"], Value(answer.Document)));
        Assert.Equal(verb == "create" ? "" : version, answer.Metadata.ResourceVersion);
        Assert.Equal(version, Version(await StoredAsync("cached")));
        Assert.Null(await _storage.Registry.GetAsync(v2, "default", "new", default));

        converter.OnConversion = InStoredVersion(_ => throw new IOException("the webhook refuses the object"));
        await Assert.ThrowsAsync<IOException>(() => DryRunAsync(v2, verb));
    }

    private static Action<JsonObject> InStoredVersion(Action<JsonObject> convert) => obj =>
    {
        if ((string?)obj["apiVersion"] == "v1") convert(obj);
    };

    private async Task<ApiObject> DryRunAsync(ResourceDescriptor v2, string verb)
    {
        var (registry, c) = (_storage.Registry, Context(v2, verb).AsDryRun());
        var obj = new ApiObject(Requests.Json($$$"""
            {"apiVersion":"v2","kind":"ConfigMap","metadata":{"name":"{{{(verb == "create" ? "new" : "cached")}}}"},"data":{"x":"on"}}
            """));
        var update = new UpdateRequest { Namespace = "default", Name = "cached", KeepsVersion = true, Change = _ => new(obj) };
        return verb switch
        {
            "create" => await registry.CreateAsync(c, obj, NoAdmission.Instance, default),
            "update" => (await registry.UpdateAsync(c, update, NoAdmission.Instance, default)).Object,
            _ => (await registry.DeleteAsync(c, "default", "cached", new(), NoAdmission.Instance, default)).Object,
        };
    }

    private async Task<ResourceDescriptor> ConvertWronglyOnceAsync()
    {
        var converter = new Converter { OnConversion = obj => obj["data"]!["x"] = "wrong" };
        var (v2, cached) = await ServeAsync(converter);
        Assert.Equal("wrong", Value((await v2.ToServedAsync(cached, default)).Parse()));
        converter.OnConversion = _ => { };
        return v2;
    }

    private async Task<(ResourceDescriptor V2, StoredObject Cached)> ServeAsync(Converter converter)
    {
        ResourceDescriptor v1 = StoredObjects.ConfigMaps;
        ResourceDescriptor v2 = v1 with
        {
            Type = new() { Group = "", Version = "v2", Kind = v1.Kind, Plural = v1.Resource, Namespaced = true, Schema = v1.Schema },
            StoredAs = new StoredForm("configmaps", obj => obj, obj => obj) { Converter = converter },
        };
        _storage.Served.Change([], [v2]);
        return (v2, (await _storage.Reader.SnapshotAsync(v2, default)).Find("default", "cached")!);
    }

    private static RequestContext Context(ResourceDescriptor resource, string verb) => new()
    {
        User = Requests.User("alice"),
        Verb = verb,
        Resource = resource,
        Namespace = "default",
        Name = "cached",
        Time = TimeProvider.System,
        Objects = new InMemoryObjects(),
        Writer = null!,
        Services = new ServiceCollection().BuildServiceProvider(),
    };

    private sealed class Converter : IVersionConverter
    {
        public Action<JsonObject> OnConversion { get; set; } = _ => { };

        public string StoredVersion => "v1";

        public Task<IReadOnlyList<JsonObject>> ConvertAsync(IReadOnlyList<JsonObject> objects, string apiVersion,
            CancellationToken cancellationToken)
        {
            JsonObject[] converted = [.. objects.Select(obj => obj.DeepClone().AsObject())];
            foreach (JsonObject obj in converted)
            {
                obj["apiVersion"] = apiVersion;
                OnConversion(obj);
            }
            return Task.FromResult<IReadOnlyList<JsonObject>>(converted);
        }
    }
}
