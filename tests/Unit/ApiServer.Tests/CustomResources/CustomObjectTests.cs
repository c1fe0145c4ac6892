using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.CustomResources.Conversion;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Formats;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>What users cannot do with the objects of an ordinary definition.</summary>
public sealed partial class CustomObjectTests
{
    private readonly InMemoryObjects _objects = new();

    [Fact]
    public void Defaults_cannot_add_more_values_than_a_patch_can_read()
    {
        var things = Describe("""{"spec":{"type":"array","items":{"type":"object","properties":{"a":{"type":"integer","default":1}}}}}""");
        var obj = Thing($"\"spec\":[{string.Join(',', Enumerable.Repeat("{}", JsonLimits.ObjectValues / 2))}]");
        Assert.Equal(413, Assert.Throws<StatusException>(() => DocumentRules.Default(things, obj)).Code);
    }

    [Theory]
    [InlineData(JsonLimits.ObjectDepth - 3, true)]
    [InlineData(JsonLimits.ObjectDepth - 2, false)]
    public void Managed_fields_that_a_patch_cannot_read_are_dropped(int depth, bool areKept)
    {
        var obj = Thing("\"spec\":{}");
        var context = Requests.Context(new InMemoryObjects(), "", "configmaps");
        DocumentRules.SetManagedFields(context, obj, new JsonArray(JsonNode.Parse(Nested(depth), default, ApiJson.ReadingDocuments)));
        Assert.Equal(areKept, obj.Metadata.Has("managedFields"));
    }

    [Theory]
    [InlineData(JsonLimits.ObjectDepth - 1, 1)]
    [InlineData(1, JsonLimits.ObjectValues - 10)]
    public void An_object_at_the_limits_may_grow_in_a_conversion(int depth, int values)
    {
        var original = Thing($"\"a\":{Nested(depth)},\"b\":[{string.Join(',', Enumerable.Repeat(0, values))}]").Document;
        var grown = $"{original.ToJsonString()[..^1]},\"c\":{Nested(depth + 20)}}}";
        var response = """{"response":{"result":{"status":"Success"},"convertedObjects":[""" + grown + "]}}";
        var converted = Assert.Single(ConversionReviews.Read(Encoding.UTF8.GetBytes(response), "v1beta1", "").EnumerateArray());
        Assert.True(ConversionReviews.Accept(converted, original, "example.com/v1").ContainsKey("c"));
    }

    [Theory]
    [InlineData("""{"a":null,"unknown":[1]}""", true)]
    [InlineData("""{"a":null,"unknown":[2]}""", false)]
    [InlineData("""{"a":null,"other":[1]}""", false)]
    [InlineData("""{"a":1,"unknown":[1]}""", false)]
    public void Rules_compare_members_that_they_cannot_see(string spec, bool isSame)
    {
        var c = Context(Describe("""
            {"spec":{"type":"object","x-kubernetes-preserve-unknown-fields":true,"properties":{"a":{"type":"integer","nullable":true}},
             "x-kubernetes-validations":[{"rule":"self == oldSelf"}]}}
            """));
        var errors = c.Resource.Strategy.ValidateUpdate(c, Thing($"\"spec\":{spec}"), Thing(""" "spec":{"unknown":[1],"a":null} """));
        Assert.Equal(isSame, !errors.Any());
    }

    [Fact]
    public void Nulls_that_are_not_nullable_are_removed_from_what_is_read()
    {
        var things = Describe("""
            {"a":{"type":"string"},"b":{"type":"string","nullable":true},"c":{"type":"integer","default":1},
             "d":{"type":"object","additionalProperties":{"type":"string"}}}
            """);
        var read = things.StoredAs!.FromStored(Thing(""" "a":null,"b":null,"c":null,"d":{"e":null} """).Document);
        Assert.Equal(Thing(""" "b":null,"d":{},"c":1 """).Document.ToJsonString(), read.ToJsonString());
    }

    [Fact]
    public void Members_that_rules_cannot_see_count_towards_the_limit()
    {
        var c = Context(Describe("""
            {"spec":{"type":"array","x-kubernetes-validations":[{"rule":"self.all(x, [self[0]] != [self[1]])"}],
             "items":{"type":"object","x-kubernetes-preserve-unknown-fields":true,"properties":{"a":{"type":"integer"}}}}}
            """));
        var hidden = string.Concat(Enumerable.Range(0, 5000).Select(i => $"\"k{i}\":0,"));
        var obj = Thing($$""" "spec":[{ {{hidden}} "a":1 }, { {{hidden}} "a":2 } {{string.Concat(Enumerable.Repeat(",{}", 4000))}}]""");
        Assert.Contains("cost limit exceeded", Assert.Single(c.Resource.Strategy.Validate(c, obj)).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_transition_rule_applies_unless_an_update_only_removes_a_finalizer()
    {
        var c = Context(Describe("""{"status":{"type":"integer","x-kubernetes-validations":[{"rule":"self > oldSelf"}]}}"""));
        var old = Thing("\"status\":5");
        old.Metadata.Finalizers = ["example.com/hold"];
        DocumentRules.ValidateUpdate(c, Thing("\"status\":5"), old);
        Assert.Throws<StatusException>(() => DocumentRules.ValidateUpdate(c, old, old));
        var error = Assert.Throws<StatusException>(() => DocumentRules.ValidateUpdate(c, Thing("\"status\":1"), old));
        Assert.Contains("failed rule: self > oldSelf", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_old_invalid_value_does_not_excuse_a_new_one_whose_path_is_written_alike()
    {
        var c = Context(Describe("""
            {"m":{"type":"object","additionalProperties":{"type":"object","additionalProperties":{"type":"integer","maximum":3}}}}
            """));
        var (obj, old) = (Thing(""" "m":{"a":{"b][c":9},"a][b":{"c":99}} """), Thing(""" "m":{"a":{"b][c":9}} """));
        Assert.Contains("99", Assert.Throws<StatusException>(() => DocumentRules.ValidateUpdate(c, obj, old)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Zero_has_one_spelling_so_that_it_is_one_key_of_a_list() =>
        Assert.Equal("[0,0]", JsonTree.Parse("[-0,-0.0]"u8)!.ToJsonString());

    [Fact]
    public void A_rule_for_a_version_that_is_no_longer_served_still_matches()
    {
        var things = Describe("{}");
        var rule = new RuleWithOperations { ApiGroups = ["*"], ApiVersions = ["v0"], Operations = ["*"], Resources = ["things"] };
        var write = new AdmissionAttributes { Context = Context(things), Operation = AdmissionOperation.Update };
        Assert.Equal("v0", RequestMatch.Version([rule], otherVersions: true, new ResourceMap([things]), write)?.Version);
    }

    [Fact]
    public void An_object_that_is_accepted_can_be_patched_once_it_is_marked_for_deletion()
    {
        var things = Describe("""{"spec":{"type":"array","items":{"type":"integer"}}}""");
        ApiObject With(int values) => Thing($"\"spec\":[{string.Join(',', Enumerable.Repeat(0, values - 6))}]");
        Assert.Throws<StatusException>(() => DocumentRules.Default(things, With(JsonLimits.ObjectValues - 4)));
        DocumentRules.Default(things, With(JsonLimits.ObjectValues - 5));
        BodyDecoder.Decode(With(JsonLimits.ObjectValues).Document, things.Schema, FieldValidation.Strict);
    }

    [Fact]
    public void An_object_beyond_the_limits_can_be_changed_but_not_exceed_them_further()
    {
        var things = Describe("""{"spec":{"x-kubernetes-preserve-unknown-fields":true}}""");
        var old = Thing($"\"spec\":{Nested(JsonLimits.ObjectDepth)}");
        var patched = BodyDecoder.Decode(old.Document, things.Schema, FieldValidation.Strict, stored: JsonExtent.Of(old.Document));
        DocumentRules.Default(things, new ApiObject(patched) { Metadata = { Finalizers = ["a/b"] } }, old);
        Assert.All([$"\"spec\":{Nested(JsonLimits.ObjectDepth + 1)}", $"\"spec\":{{\"moved\":{Nested(JsonLimits.ObjectDepth - 1)}}}"],
            members => Assert.Throws<StatusException>(() => DocumentRules.Default(things, Thing(members), old)));
    }

    [Fact]
    public void A_large_object_leaves_no_buffers_with_the_thread_that_reads_or_indents_it()
    {
        byte[] json = Thing($"\"spec\":[{string.Join(',', new int[150_000])}]").Json;
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal("Thing", (string?)new ApiObject(json).Document["kind"]);
        Assert.True(BodyWriter.Reformat(json, asYaml: false).Length > json.Length);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2 * json.Length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_small_object_with_many_defaults_waits_for_its_turn(bool isRead)
    {
        var things = Describe("""{"spec":{"type":"array","items":{"type":"object","properties":{"a":{"type":"integer","default":1}}}}}""");
        ApiObject Default(int items)
        {
            var obj = Thing($"\"spec\":[{string.Join(',', Enumerable.Repeat("{}", items))}]");
            if (isRead) things.StoredAs!.FromStored(obj.Document);
            else DocumentRules.Default(things, obj);
            return obj;
        }

        var many = await ExpectTurnAsync(LongWork.Decoding, () => Default(100), () => Default(5000));
        Assert.All(many.Document["spec"]!.AsArray(), item => Assert.Equal(1, (int?)item!["a"]));
    }

    [Fact]
    public async Task The_row_of_a_large_object_waits_for_its_turn()
    {
        var writer = new ObjectWriter(Describe("{}"), new() { Form = ObjectForm.Table }, IncludeObject.None, TimeProvider.System);
        string Row(int length)
        {
            var row = new ArrayBufferWriter<byte>();
            writer.WriteItem(row, Thing($"\"spec\":\"{new string('x', length)}\"").Json, isFirst: true);
            return Encoding.UTF8.GetString(row.WrittenSpan);
        }

        Assert.Equal(Row(1), await ExpectTurnAsync(LongWork.Printing, () => Row(1), () => Row(100_000)));
    }

    [Fact]
    public async Task An_OpenAPI_v3_document_waits_for_its_turn_until_it_has_been_built()
    {
        OpenApiEndpoints built = new([Describe("{}").Type], "v1.36.0"), fresh = new([Describe("{}").Type], "v1.36.0");
        static Task GetAsync(OpenApiEndpoints of) => of.HandleAsync(new DefaultHttpContext { Request = { Path = "/openapi/v3" } });
        await GetAsync(built);
        await await ExpectTurnAsync(LongWork.Printing, () => GetAsync(built), () => GetAsync(fresh));
    }

    [Fact]
    public void An_object_counts_towards_the_memory_of_its_user_with_its_defaults()
    {
        var c = Context(Describe($$"""{"spec":{"type":"string","default":"{{new string('x', 1000)}}"} }"""));
        long held = 0;
        c.CountMemory(bytes => held = bytes);
        DocumentRules.Receive(c, Thing("\"status\":1"), null);
        Assert.InRange(held, 4000, 4800);
    }

    [Fact]
    public void Large_defaults_are_not_applied_for_a_user_without_room()
    {
        var c = Context(
            Describe("""{"spec":{"type":"array","items":{"type":"object","properties":{"a":{"type":"integer","default":1}}}}}"""));
        var obj = Thing($"\"spec\":[{string.Join(',', Enumerable.Repeat("{}", 50_000))}]");
        c.CountMemory(_ => throw ApiErrors.TooManyRequests());
        Assert.Throws<StatusException>(() => DocumentRules.Receive(c, obj, null));
        Assert.Empty(obj.Document["spec"]![49_999]!.AsObject());
    }

    [Fact]
    public void A_write_of_the_status_keeps_generateName()
    {
        var (c, obj, old) = (Context(Describe("{}")), Thing("\"status\":2"), Thing("\"status\":1"));
        (obj.Edit()["metadata"]!["generateName"], old.Edit()["metadata"]!["generateName"]) = ("new-", "old-");
        c.Resource.Strategy.PrepareForSubresourceUpdate(c, "status", obj, old);
        Assert.Equal("old-", obj.Metadata.GenerateName);
    }

    /// <summary>While all turns are taken, the small work must finish and the large work must wait.</summary>
    private static async Task<T> ExpectTurnAsync<T>(LongWork work, Func<T> small, Func<T> large)
    {
        using var turns = new Barrier(Environment.ProcessorCount + 1);
        Task[] others = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ =>
            Task.Run(() => work.InTurn(null, () => turns.SignalAndWait(-1) && turns.SignalAndWait(-1))))];
        turns.SignalAndWait();
        small();
        var result = Task.Run(large);
        bool hasWaited = await Task.WhenAny(result, Task.Delay(500)) != result;
        turns.SignalAndWait();
        await Task.WhenAll(others);
        Assert.True(hasWaited);
        return await result;
    }

    [Fact]
    public async Task A_large_response_of_a_webhook_is_parsed_outside_the_thread_pool()
    {
        var client = FakeWebhook.Clients(_objects).For(new WebhookClientConfig { Url = "https://example.com" });
        Assert.False(await Task.Run(() => client.ParseAsync(new byte[200_000], () => Thread.CurrentThread.IsThreadPoolThread).AsTask()));
    }

    [Fact]
    public async Task A_large_response_of_a_webhook_does_not_wait_for_those_of_another_namespace()
    {
        var client = FakeWebhook.Clients(_objects).For(new WebhookClientConfig { Url = "https://example.com" });
        int count = Math.Min(Environment.ProcessorCount, ((Environment.ProcessorCount + 1) / 2) + 1); // more than one owner may run
        using var together = new Barrier(count);
        var namespaces = Enumerable.Range(0, 10_000).Select(i => $"n{i}").DistinctBy(ns => (byte)ns.GetHashCode(StringComparison.Ordinal));
        Assert.DoesNotContain(false, await Task.WhenAll(namespaces.Take(count).Select(ns =>
            Task.Run(() => client.ParseAsync(new byte[200_000], () => together.SignalAndWait(TimeSpan.FromMinutes(1)), ns).AsTask()))));
    }

    private static string Nested(int depth) => new string('[', depth) + new string(']', depth);

    private static ApiObject Thing(string members) =>
        new(Requests.Json($$"""{"apiVersion":"example.com/v1","kind":"Thing","metadata":{"name":"a"},{{members}} }"""));

    private RequestContext Context(ResourceDescriptor resource) => new()
    {
        User = Requests.User("alice"),
        Verb = "update",
        Resource = resource,
        Namespace = "",
        Time = TimeProvider.System,
        Objects = _objects,
        Writer = _objects,
        Services = new ServiceCollection().BuildServiceProvider(),
    };

    /// <summary>The version v1. The version v0 is no longer served.</summary>
    private ResourceDescriptor Describe(string properties)
    {
        var definition = ApiJson.Deserialize<CustomResourceDefinition>(Encoding.UTF8.GetBytes("""
            {"metadata":{"name":"things.example.com"},"status":{"acceptedNames":{"plural":"things","kind":"Thing"}},
             "spec":{"group":"example.com","scope":"Cluster","names":{"plural":"things","kind":"Thing"},
              "versions":[{"name":"v0","served":false,"storage":false},{"name":"v1","served":true,"storage":true}]}}
            """));
        var schema = ApiJson.Deserialize<JSONSchemaProps>(Encoding.UTF8.GetBytes($$"""{"type":"object","properties":{{properties}} }"""));
        return Assert.Single(CustomResourceDescriptors.Of(definition, _ => schema, FakeWebhook.Clients(_objects)));
    }
}
