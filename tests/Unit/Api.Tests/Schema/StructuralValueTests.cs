using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Api.Tests.Schema;

/// <summary>Single values against the keywords of a structural schema. Apostrophes stand for quotes.</summary>
public sealed class StructuralValueTests
{
    private const string Keyed = "{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k'],"
        + "'items':{'type':'object','properties':{'k':{'type':'integer'},'v':{'type':'integer','maximum':3}}}}";

    [Theory]
    [InlineData("{'type':'number','maximum':0}", "0", "1e-30")]
    [InlineData("{'type':'number','maximum':1e30}", "1e30", "1e31")]
    [InlineData("{'type':'number','minimum':0,'exclusiveMinimum':true}", "1e-30", "0")]
    [InlineData("{'type':'integer','maximum':9007199254740992}", "9007199254740992", "9007199254740993")]
    [InlineData("{'type':'number','multipleOf':3}", "0", "1e-30")]
    [InlineData("{'type':'integer','format':'int32'}", "2147483647", "2147483648")]
    [InlineData("{'type':'integer'}", "1e3", "1e-30")]
    [InlineData("{'type':'number','format':'float'}", "1e38", "1e39")]
    [InlineData("{'x-kubernetes-int-or-string':true,'enum':[1]}", "1", "'1'")]
    [InlineData("{'enum':[{'a':1,'b':'<'}]}", "{'b':'<','a':1}", "{'a':1}")]
    [InlineData("{'type':'string','nullable':true,'enum':['a']}", "'a'", "null")]
    [InlineData("{'type':'object','nullable':true,'oneOf':[{'required':['a']},{'required':['b']}]}", "null", "{}")]
    [InlineData("{'not':{'required':['a'],'properties':{'a':{}}}}", "{}", "{'a':null}")]
    public void Keywords_accept_one_value_and_refuse_another(string schema, string valid, string invalid)
    {
        Assert.Empty(SchemaValidator.Validate(Decode(schema, valid), Kind(schema)));
        Assert.NotEmpty(SchemaValidator.Validate(Decode(schema, invalid), Kind(schema)));
    }

    [Fact]
    public void A_value_without_a_type_is_pruned_and_defaulted_by_its_properties()
    {
        const string Schema = "{'x-kubernetes-preserve-unknown-fields':true,'properties':{'tls':{'type':'boolean','default':true},"
            + "'sub':{'type':'object','properties':{'a':{'type':'string'}}}}}";
        var document = Decode(Schema, "{'sub':{'a':'x','b':'y'},'other':1}");

        Defaulter.Apply(document, Kind(Schema));

        Assert.Contains("""{"sub":{"a":"x"},"other":1,"tls":true}""", document.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("date-time", "2020-01-01T00:00:00.5+01:00", "2020-01-01T00:00:00+0100")]
    [InlineData("byte", "YQ==", "Y Q==")]
    [InlineData("uri", "oci://a.b/c:1", " http://a")]
    [InlineData("email", "a.b+c@d.e", "a,b@c")]
    [InlineData("hostname", "1.example", "1.2.3.4")]
    [InlineData("hostname", "bücher.example", "a.example.")]
    [InlineData("mac", "0011.2233.4455", "00:11:22-33:44:55")]
    [InlineData("uri", "http://a:99999/b", "http://a/%")]
    [InlineData("uri", "https://h/p?a=b#100%", "https://h/p#100%")]
    [InlineData("cidr", "1.2.3.0/24", @"1.2.3.0/24\u0000")]
    [InlineData("cidr", "01.2.3.0/08", "01.2.3.0/33")]
    [InlineData("cidr", "::ffff:01.2.3.4/120", "10000::/8")]
    [InlineData("ipv4", "0001.2.3.010", "0x1.2.3.4")]
    [InlineData("ipv4", "::ffff:1.2.3.4", "::1")]
    [InlineData("ipv4", "0.0.0.0", "1.2.3")]
    [InlineData("uuid4", "00000000-0000-4000-8000-000000000000", "00000000-0000-4000-0000-000000000000")]
    [InlineData("rgbcolor", "rgb(255, 0,9)", "rgb(256,0,9)")]
    [InlineData("bsonobjectid", "507f1f77bcf86cd799439011", "507f")]
    [InlineData("ssn", "111-22-3333", "111")]
    [InlineData("isbn10", "0321751043", "0321751044")]
    [InlineData("isbn", "978-0321751041", "978-0321751042")]
    [InlineData("creditcard", "4111 1111 1111 1111", "4111 1111 1111 1112")]
    [InlineData("k8s-short-name", "a", "a.b")]
    [InlineData("k8s-long-name", "a.b", "../a")]
    public void Formats_accept_one_text_and_refuse_another(string format, string valid, string invalid) =>
        Keywords_accept_one_value_and_refuse_another($"{{'type':'string','format':'{format}'}}", $"'{valid}'", $"'{invalid}'");

    [Theory]
    [InlineData(Keyed, "[{'k':1,'v':9}]", "[{'k':0},{'k':1,'v':9}]", true)]
    [InlineData(Keyed, "[{'k':1,'v':9}]", "[{'k':2,'v':9}]", false)]
    [InlineData(Keyed, "[{'k':1}]", "[{'k':1},{'k':1}]", false)]
    [InlineData("{'type':'array','items':{'type':'integer','maximum':3}}", "[9]", "[9]", true)]
    [InlineData("{'type':'array','items':{'type':'integer','maximum':3}}", "[9]", "[9,1]", false)]
    [InlineData("{'type':'object','additionalProperties':{'type':'integer','maximum':3}}", "[9]", "{'-1':9}", false)]
    public void An_invalid_value_stays_only_where_it_was(string schema, string old, string now, bool isAccepted) =>
        Assert.Equal(isAccepted, SchemaValidator.ValidateUpdate(Decode(schema, now), Decode(schema, old), Kind(schema)).Count == 0);

    [Theory]
    [InlineData("{'kind':'A','metadata':{'name':'a','labels':{'b':'c'}}}", "{'kind':'A','metadata':{'name':'a','labels':{'b':'c'}}}")]
    [InlineData("{'kind':'A','metadata':{'name':'a','labels':'b/c'}}", "{'kind':'A','metadata':{'name':'a'}}")]
    [InlineData("{'metadata':{'finalizers':[1],'creationTimestamp':'now'}}", "{'metadata':{}}")]
    [InlineData("{'apiVersion':1,'kind':[],'metadata':'a','spec':1}", "{'spec':1}")]
    [InlineData("{'metadata':{'finalizers':[null]}}", "{'metadata':{'finalizers':['']}}")]
    [InlineData("{'metadata':{'finalizers':[null],'labels':1}}", "{'metadata':{'finalizers':['']}}")]
    public void Malformed_metadata_of_an_embedded_resource_is_pruned_so_that_the_object_can_be_patched(string value, string expected)
    {
        var schema = Kind("{'type':'object','x-kubernetes-embedded-resource':true,'x-kubernetes-preserve-unknown-fields':true}");
        var stored = new JsonObject { ["f"] = JsonNode.Parse(value.Replace('\'', '"')) };
        Pruner.Prune(stored, schema);
        Assert.Equal(expected.Replace('\'', '"'), stored["f"]!.ToJsonString());
        Assert.Equal(stored.ToJsonString(), StrictDecoder.Decode(stored, schema).Object.ToJsonString());
    }

    [Fact]
    public void A_list_preserves_the_unknown_fields_of_its_elements()
    {
        const string Schema = "{'type':'array','x-kubernetes-preserve-unknown-fields':true,"
            + "'items':{'type':'object','properties':{'o':{'type':'object'}}}}";
        Assert.Equal("""[{"a":1,"o":{}}]""", Decode(Schema, "[{'a':1,'o':{'a':1}}]")["f"]!.ToJsonString());
    }

    [Theory]
    [InlineData("{'type':'object','additionalProperties':{'default':1}}", "{'a':null,'b':2}", "{'a':1,'b':2}")]
    [InlineData("{'type':'object','additionalProperties':{}}", "{'a':null}", "{}")]
    [InlineData("{'type':'array','items':{'type':'object','default':{},'properties':{'a':{'default':1}}}}", "[null]", "[{'a':1}]")]
    [InlineData("{'type':'array','items':{'default':1,'nullable':true}}", "[null]", "[null]")]
    public void A_null_element_gets_its_default(string schema, string value, string expected)
    {
        var obj = Decode(schema, value);
        Pruner.Prune(obj, Kind(schema));
        Defaulter.Apply(obj, Kind(schema));
        Assert.Equal(expected.Replace('\'', '"'), obj["f"]!.ToJsonString());
    }

    [Theory]
    [InlineData("{'type':'object','properties':{'a':{'default':1},'b':{'default':2}}}", 1)]
    [InlineData("{'type':'array','items':{'type':'object','properties':{'a':{'default':1},'b':{'default':2}}}}", 3)]
    [InlineData("{'type':'array','items':{'type':'object','default':{},'properties':{'a':{'default':1}}}}", 3)]
    public void Only_repeated_defaults_multiply_an_object(string schema, int factor) => Assert.Equal(factor, Kind(schema).DefaultGrowth);

    [Fact]
    public void A_default_that_exceeds_the_budget_is_not_copied()
    {
        var budget = new SchemaBudget(10);
        Assert.False(Defaulter.Apply(new JsonObject(), Kind("{'default':[1,2,3,4,5,6,7,8,9]}"), budget));
        Assert.True(budget.IsExceeded);
    }

    [Fact]
    public void An_oversized_default_is_not_copied_in_a_trial_run()
    {
        var schema = Kind($"{{'default':'{new string('x', 8 << 20)}'}}");
        Assert.False(Defaulter.Apply(new JsonObject(), schema, new SchemaBudget(10)));
        Assert.True(Defaulter.Apply(new JsonObject(), schema));
    }

    [Fact]
    public void The_items_of_a_default_list_count_with_their_own_defaults() => Assert.Equal(
        7, Kind("{'type':'array','default':[{},{},{}],'items':{'type':'object','properties':{'a':{'default':1}}}}").DefaultValues);

    [Fact]
    public void Concurrent_readers_resolve_a_schema_once()
    {
        using var resolvers = new CountdownEvent(2);
        var schema = new SchemaNode(SchemaType.Object, "object", Resolve, null);
        var other = new Thread(() => _ = schema.Fields);
        other.Start();
        Assert.Empty(schema.Fields);
        other.Join();
        Assert.Equal(1, resolvers.CurrentCount);

        SchemaField[] Resolve()
        {
            resolvers.Signal();
            resolvers.Wait(200);
            return [];
        }
    }

    private static SchemaNode Kind(string schema) => OpenApiSchemaReader.ReadKind(
        JsonElement.Parse($"{{'properties':{{'f':{schema}}}}}".Replace('\'', '"')), new ApiKindAttribute("example.com", "v1", "A"), "");

    private static JsonObject Decode(string schema, string value) =>
        StrictDecoder.Decode(Encoding.UTF8.GetBytes($"{{'f':{value}}}".Replace('\'', '"')), Kind(schema)).Object;
}
