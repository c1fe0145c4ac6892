using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Formats;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>Objects are stored as v1 with <c>hostPort</c>, and served as v2 with <c>host</c> and <c>port</c>, too.</summary>
public sealed partial class WebhookConversionTests : IAsyncLifetime
{
    private readonly InMemoryObjects _objects = new();
    private Func<JsonObject, string, JsonObject> _convert = Convert;
    private FakeWebhook _hook = null!;
    private ResourceDescriptor _v1 = null!;
    private ResourceDescriptor _v2 = null!;

    public async ValueTask InitializeAsync()
    {
        _hook = await FakeWebhook.StartAsync(_objects, AnswerAsync);
        var definition = ApiJson.Deserialize<CustomResourceDefinition>(Encoding.UTF8.GetBytes("""
            {"metadata":{"name":"peers.example.com"},"status":{"acceptedNames":{"plural":"peers","kind":"Peer"}},
             "spec":{"group":"example.com","scope":"Namespaced","names":{"plural":"peers","kind":"Peer"},
              "conversion":{"strategy":"Webhook","webhook":{"clientConfig":CLIENT,"conversionReviewVersions":["v1"]}},
              "versions":[
               {"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{"hostPort":{"type":"string"}}}}},
               {"name":"v2","served":true,"storage":false,"selectableFields":[{"jsonPath":".host"}],
                "schema":{"openAPIV3Schema":{"type":"object","properties":{
                "host":{"type":"string"},"port":{"type":"string"},"mode":{"type":"string","default":"tcp"}}}}}]}}
            """.Replace("CLIENT", _hook.Client, StringComparison.Ordinal)));
        var versions = CustomResourceDescriptors.Of(definition, SchemaOf, FakeWebhook.Clients(_objects)).ToDictionary(r => r.Version);
        JSONSchemaProps SchemaOf(string version) => definition.Spec!.Versions.Single(v => v.Name == version).Schema!.OpenAPIV3Schema!;
        (_v1, _v2) = (versions["v1"], versions["v2"]);
    }

    public async ValueTask DisposeAsync() => await _hook.DisposeAsync();

    [Fact]
    public async Task A_list_is_converted_with_one_request_and_remembered()
    {
        StoredObject[] stored = [Stored("a", "example.com/v1", "\"hostPort\":\"x:1\""), Stored("b", "example.com/v2", "\"host\":\"y\""),
            Stored("c", "example.com/v1", "\"hostPort\":\"z:3\"")];
        for (var i = 0; i < 2; i++)
        {
            var served = await _v2.ToServedAsync(stored, default);
            Assert.Equal(["x:1:", "y::tcp", "z:3:"], served.Select(o => o.Parse()).Select(o => $"{o["host"]}:{o["port"]}:{o["mode"]}"));
            Assert.All(served, o => Assert.Equal("example.com/v2", (string)o.Parse()["apiVersion"]!));
        }

        Assert.Equal(2, Assert.Single(_hook.Requests)["objects"]!.AsArray().Count);
    }

    [Fact]
    public async Task What_a_webhook_has_made_much_larger_is_shared_but_not_remembered()
    {
        _convert = (obj, version) =>
        {
            var converted = Convert(obj, version);
            converted["mode"] = new string('x', 10_000);
            return converted;
        };
        var stored = Stored("a", "example.com/v1", "\"hostPort\":\"x:1\"");
        await Task.Run(async () => Assert.Same((await _v2.ToServedAsync([stored], default))[0], await _v2.ToServedAsync(stored, default)));
        for (var i = 0; i < 100 && _hook.Requests.Count == 1; i++)
        {
            await Task.Delay(10); // the thread of the last read may still refer to the object
            GC.Collect();
            await Task.Run(async () => Assert.NotNull(await _v2.ToServedAsync(stored, default)));
        }

        Assert.Equal(2, _hook.Requests.Count);
    }

    [Fact]
    public async Task Lists_at_the_same_time_convert_each_object_once()
    {
        StoredObject[] stored =
            [Stored("a", "example.com/v1", "\"hostPort\":\"x:1\""), Stored("b", "example.com/v1", "\"hostPort\":\"y:2\"")];
        var lists = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => _v2.ToServedAsync(stored, default).AsTask()));
        Assert.All(lists, list => Assert.Equal(["x", "y"], list.Select(o => (string?)o.Parse()["host"])));
        Assert.Single(_hook.Requests);
    }

    [Fact]
    public async Task The_read_of_a_large_object_waits_for_the_other_conversions_of_its_namespace()
    {
        string spec = $"\"hostPort\":\"{new string('x', 40_000)}:1\"";
        var (a, b) = (Stored("a", "example.com/v1", spec), Stored("b", "example.com/v1", spec));
        await Task.WhenAll(_v2.ToServedAsync([a, b], default).AsTask(), _v2.ToServedAsync(b, default).AsTask());
        Assert.Single(_hook.Requests);
    }

    [Fact]
    public async Task Reads_of_small_objects_do_not_wait_for_each_other()
    {
        using var both = new Barrier(2);
        _convert = (obj, version) => both.SignalAndWait(TimeSpan.FromMinutes(1)) ? Convert(obj, version) : obj;
        var (a, b) = (Stored("a", "example.com/v1", "\"hostPort\":\"x:1\""), Stored("b", "example.com/v1", "\"hostPort\":\"y:2\""));
        await Task.WhenAll(_v2.ToServedAsync(a, default).AsTask(), _v2.ToServedAsync(b, default).AsTask());
        Assert.Equal(1, both.CurrentPhaseNumber);
    }

    [Theory]
    [InlineData("system:kube-controller-manager", "watch", true)]
    [InlineData("system:kube-controller-manager", "patch", true)]
    [InlineData("alice", "patch", false)]
    [InlineData("system:kube-controller-manager", "create", true)]
    [InlineData("alice", "create", false)]
    [InlineData("alice", "list", false)]
    public void Only_components_wait_for_the_webhook_without_seats(string user, string verb, bool expected) =>
        Assert.Equal(expected, UserLimits.MayWaitWithoutSeats(Context(_v2, user, verb)));

    [Theory]
    [InlineData("system:kube-controller-manager", "create", "in default")]
    [InlineData("system:kube-controller-manager", "watch", "custom")]
    [InlineData("system:cloud-controller-manager", "patch", "in default")]
    [InlineData("system:kube-scheduler", "patch", "in default")]
    [InlineData("system:kube-proxy", "patch", "custom")]
    public void The_writes_of_the_control_plane_have_a_share_for_each_namespace(string user, string verb, string expected) =>
        Assert.Equal(expected, UserLimits.ShareOf(Context(_v2, user, verb)));

    [Fact]
    public async Task Fields_are_selected_after_the_conversion()
    {
        var filter = new ObjectFilter(_v2, "", Selector.Everything, FieldSelector.Parse("host=x,metadata.name!=d"));
        StoredObject[] stored = [Stored("a", "example.com/v1", "\"hostPort\":\"x:1\""), Stored("b", "example.com/v2", "\"host\":\"x\""),
            Stored("c", "example.com/v1", "\"hostPort\":\"z:3\""), Stored("d", "example.com/v2", "\"host\":\"x\"")];
        var served = await _v2.ToServedAsync([.. stored.Where(filter.Matches)], default);
        Assert.Equal(["a", "b"], served.Where(filter.MatchesConverted).Select(o => o.Name));
    }

    [Fact]
    public async Task A_write_is_converted_to_the_stored_version()
    {
        var document = Requests.Json("""{"apiVersion":"example.com/v2","kind":"Peer","metadata":{"name":"a"},"host":"x","port":"1"}""");
        var stored = await StoreAsync(_v2, document);
        Assert.Equal(("example.com/v1", "x:1"), ((string)stored["apiVersion"]!, (string)stored["hostPort"]!));
    }

    [Theory]
    [InlineData("name", "conversion webhook for example.com/v1, Kind=Peer returned invalid converted object at index 0: invalid name (expected a, received other)")]
    [InlineData("version", "conversion webhook for example.com/v1, Kind=Peer returned invalid converted object at index 0: invalid groupVersion (expected example.com/v2, received v9)")]
    [InlineData("failure", "conversion webhook for example.com/v1, Kind=Peer failed: cannot")]
    public async Task A_failure_is_explained_and_not_remembered(string kind, string why)
    {
        _convert = (obj, version) =>
        {
            if (kind == "failure") throw new InvalidOperationException("cannot");
            var converted = Convert(obj, version);
            if (kind == "name") converted["metadata"]!["name"] = "other";
            else converted["apiVersion"] = "v9";
            return converted;
        };
        var stored = Stored("a", "example.com/v1", "\"hostPort\":\"x:1\"");
        var failure = await Assert.ThrowsAsync<StatusException>(() => _v2.ToServedAsync(stored, default).AsTask());
        Assert.Equal((500, why), (failure.Code, failure.Message));
        _convert = Convert;
        Assert.Equal("x", (string)(await _v2.ToServedAsync(stored, default)).Parse()["host"]!);
    }

    [Theory]
    [InlineData("labels", "a b", "c")]
    [InlineData("labels", "a", "b/c")]
    [InlineData("annotations", "a b", "c")]
    public async Task A_webhook_cannot_add_invalid_labels_or_annotations(string member, string key, string value)
    {
        _convert = (obj, version) =>
        {
            var converted = Convert(obj, version);
            converted["metadata"]![member] = new JsonObject { [key] = value };
            return converted;
        };
        var document = Requests.Json("""{"apiVersion":"example.com/v2","kind":"Peer","metadata":{"name":"a"},"host":"x","port":"1"}""");
        var failure = await Assert.ThrowsAsync<StatusException>(() => StoreAsync(_v2, document));
        Assert.Contains($"metadata.{member}: Invalid value", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("x:1", "x:2", "MODIFIED x:2")]
    [InlineData("y:1", "x:2", "ADDED x:2")]
    [InlineData("x:1", "y:2", "DELETED x:1")]
    [InlineData("y:1", "z:2", "")]
    public async Task A_watch_sees_an_object_enter_and_leave_its_selection(string before, string now, string expected)
    {
        var filter = new ObjectFilter(_v2, "", Selector.Everything, FieldSelector.Parse("host=x"));
        var change = new CachedEvent(ChangeType.Modified, Stored("a", "example.com/v1", $"\"hostPort\":\"{now}\""),
            Stored("a", "example.com/v1", $"\"hostPort\":\"{before}\""));
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Response = { Body = body }, RequestServices = Context(_v2).Services };
        var watch = new WatchStream(new ApiRequest(http, default, Context(_v2), []), default, filter);

        await watch.WriteAsync(CacheWatcher.Translate(change, filter)!.Value);

        await http.Response.BodyWriter.FlushAsync();
        var sent = body.Length == 0 ? null : JsonNode.Parse(body.ToArray());
        Assert.Equal(expected, sent is null ? "" : $"{sent["type"]} {sent["object"]!["host"]}:{sent["object"]!["port"]}");
    }

    [Fact]
    public async Task A_policy_mutates_an_object_in_its_own_version_with_the_defaults_of_that() =>
        Assert.Equal("x:tcp", await MutateAsync("Fail"));

    [Fact]
    public async Task The_failure_policy_applies_to_a_failed_conversion()
    {
        _convert = (_, _) => throw new InvalidOperationException("cannot");
        Assert.Equal("x:1", await MutateAsync("Ignore"));
        await Assert.ThrowsAsync<StatusException>(() => MutateAsync("Fail"));
    }

    [Theory]
    [InlineData(1, 2 * ApiLimits.BodyBytes)]
    [InlineData(JsonLimits.ObjectValues, 0)]
    public async Task An_object_that_is_too_large_in_another_version_is_neither_stored_nor_ignored_by_a_policy(int values, int length)
    {
        AddOnConversion(values, length);
        await Assert.ThrowsAsync<StatusException>(() => MutateAsync("Ignore"));
        Assert.Equal(413, (await Assert.ThrowsAsync<StatusException>(() => StoreAsync(_v1, Large(0).Parse()))).Code);
    }

    [Fact]
    public async Task A_list_ends_when_defaults_have_used_up_its_memory()
    {
        var resource = _v2 with { StoredAs = _v2.StoredAs! with { FromConverted = AddDefault } };
        StoredObject[] stored = [.. Enumerable.Range(0, 40).Select(i => Stored($"a{i}", "example.com/v1", "\"hostPort\":\"x:1\""))];
        var first = await resource.ToServedPrefixAsync(stored, default);
        Assert.Equal(stored[..32].Select(o => (o.Name, "x")), first.Select(o => (o.Name, o.Fields[0])));
        Assert.Equal(413, (await Assert.ThrowsAsync<StatusException>(() => resource.ToServedAsync(stored, default).AsTask())).Code);

        var page = new ListPage(first, 7, "next", null);
        page.CheckComplete(new() { Limit = 500 });
        Assert.Equal(413, Assert.Throws<StatusException>(() => page.CheckComplete(new())).Code);
        Assert.Equal(410, Assert.Throws<StatusException>(() => page.CheckComplete(new() { ResourceVersion = "0", Limit = 500 })).Code);

        static JsonObject AddDefault(JsonObject obj)
        {
            obj["mode"] = new string('x', 1 << 20);
            return obj;
        }
    }

    [Fact]
    public async Task Objects_that_grow_twentyfold_can_be_listed()
    {
        AddOnConversion(1, 800_000);
        Assert.Equal(6, (await _v2.ToServedAsync([.. Enumerable.Range(0, 6).Select(Large)], default)).Count);
    }

    private static async Task<JsonObject> StoreAsync(ResourceDescriptor resource, JsonObject document) =>
        await resource.ToStoredAsync(document, new FakeTimeProvider(), default);

    private StoredObject Large(int number) => Stored($"a{number}", "example.com/v1", $"\"hostPort\":\"{new string('x', 40_000)}:1\"");

    private void AddOnConversion(int values, int length) => _convert = (obj, version) =>
    {
        var converted = Convert(obj, version);
        converted["added"] = new JsonArray([.. Enumerable.Range(0, values).Select(_ => (JsonNode)new string('x', length))]);
        return converted;
    };

    /// <summary>Creates an object in v1. A policy for v2 changes it, which adds the defaults, and then copies its mode to its port.</summary>
    private async Task<string> MutateAsync(string failurePolicy)
    {
        const string Group = "admissionregistration.k8s.io";
        _objects.With("", "namespaces", """{"metadata":{"name":"default"}}""");
        _objects.With(Group, "mutatingadmissionpolicybindings", """{"metadata":{"name":"b"},"spec":{"policyName":"p"}}""");
        _objects.With(Group, "mutatingadmissionpolicies", $$"""
            {"metadata":{"name":"p"},"spec":{"failurePolicy":"{{failurePolicy}}","reinvocationPolicy":"Never",
             "matchConstraints":{"resourceRules":[{"apiGroups":["example.com"],"apiVersions":["v2"],"operations":["*"],"resources":["*"]}]},
             "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":"[JSONPatch{op: 'add', path: '/port', value: '2'}]"} },
              {"patchType":"JSONPatch","jsonPatch":{"expression":"[JSONPatch{op: 'add', path: '/port', value: object.mode}]"} }]} }
            """);
        var write = new AdmissionAttributes
        {
            Context = Context(_v1),
            Operation = AdmissionOperation.Create,
            Object = new ApiObject(Stored("a", "example.com/v1", "\"hostPort\":\"x:1\"").Parse()),
        };
        await new MutatingPolicies(_objects, new Nobody(), new ServedResources(null!, [_v1, _v2])).AdmitAsync(write, default);
        return (string)write.Object!.Document["hostPort"]!;
    }

    private RequestContext Context(ResourceDescriptor resource, string user = "alice", string verb = "create") => new()
    {
        User = Requests.User(user),
        Verb = verb,
        Resource = resource,
        Namespace = "default",
        Time = TimeProvider.System,
        Objects = _objects,
        Writer = _objects,
        Services = new ServiceCollection().AddSingleton(TimeProvider.System).BuildServiceProvider(),
    };

    private StoredObject Stored(string name, string version, string members) => ObjectCodec.Decode(_v2, $"default/{name}",
        Encoding.UTF8.GetBytes($$$"""{"apiVersion":"{{{version}}}","kind":"Peer","metadata":{"name":"{{{name}}}"},{{{members}}}}"""), 7);

    private static JsonObject Convert(JsonObject obj, string version)
    {
        var converted = obj.DeepClone().AsObject();
        converted["apiVersion"] = version;
        if (version.EndsWith("v2", StringComparison.Ordinal))
        {
            var parts = ((string)obj["hostPort"]!).Split(':');
            converted.Remove("hostPort");
            (converted["host"], converted["port"]) = (parts[0], parts[1]);
        }
        else
        {
            converted["hostPort"] = $"{obj["host"]}:{obj["port"]}";
        }

        return converted;
    }

    private async Task AnswerAsync(HttpContext http, JsonObject review)
    {
        var request = review["request"]!;
        var response = new JsonObject { ["uid"] = request["uid"]!.DeepClone() };
        try
        {
            response["convertedObjects"] = new JsonArray([.. request["objects"]!.AsArray()
                .Select(o => _convert(o!.AsObject(), (string)request["desiredAPIVersion"]!))]);
            response["result"] = new JsonObject { ["status"] = "Success" };
        }
        catch (InvalidOperationException e)
        {
            response["result"] = new JsonObject { ["status"] = "Failure", ["message"] = e.Message };
        }

        await http.Response.WriteAsync(new JsonObject
        {
            ["kind"] = "ConversionReview",
            ["apiVersion"] = "apiextensions.k8s.io/v1",
            ["response"] = response,
        }.ToJsonString());
    }

    private sealed class Nobody : IAuthorizer
    {
        public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
            ValueTask.FromResult(AuthorizationDecision.NoOpinion());
    }
}
