using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Api.Tests.Meta;

public class NameRulesTests
{
    [Fact]
    public void The_fields_of_an_owner_are_limited()
    {
        var owner = new JsonObject { ["apiVersion"] = "v1", ["kind"] = "Pod", ["name"] = "p", ["uid"] = new string('u', 2049) };
        var obj = new JsonObject { ["metadata"] = new JsonObject { ["name"] = "x", ["ownerReferences"] = new JsonArray(owner) } };
        var error = Assert.Single(ObjectMetaValidator.Validate(obj, namespaced: false, NameRules.Dns1123Subdomain));
        Assert.StartsWith("metadata.ownerReferences.uid: Too long", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_words_carry_pattern_and_examples()
    {
        Assert.Equal(
            "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
            NameRules.Dns1123Subdomain("Foo_Bar"));
        Assert.Equal(
            "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')",
            NameRules.Dns1123Label("a."));
    }

    [Theory]
    [InlineData("a", true)]
    [InlineData("1-a.b", true)]
    [InlineData("a..b", false)]
    [InlineData("-a", false)]
    [InlineData("", false)]
    public void Subdomains(string text, bool ok) => Assert.Equal(ok, NameRules.Dns1123Subdomain(text) is null);

    [Theory]
    [InlineData("app", true)]
    [InlineData("example.com/App_1.x", true)]
    [InlineData("/app", false)]
    [InlineData("example.com/", false)]
    [InlineData("a/b/c", false)]
    [InlineData("Example.com/a", false)]
    public void Qualified_names(string text, bool ok) => Assert.Equal(ok, NameRules.QualifiedName(text) is null);

    [Theory]
    [InlineData("10.9.8.7", true)]
    [InlineData("2001:db8::ffff", true)]
    [InlineData("::ffff:10.9.8.7", true)]
    [InlineData("10.9.8", false)]
    [InlineData("010.9.8.7", false)]
    [InlineData("0xa.9.8.7", false)]
    [InlineData("fe80::1%1", false)]
    [InlineData("[::1]:80", false)]
    public void Addresses_have_one_form(string text, bool ok) => Assert.Equal(ok, NameRules.IpAddress(text) is null);

    [Theory]
    [InlineData("10.9.8.0/24", true)]
    [InlineData("0.0.0.0/0", true)]
    [InlineData("2001:db8::/64", true)]
    [InlineData("10.9.8.0", false)]
    [InlineData("10.9.8.0/", false)]
    [InlineData("10.9.8.0/024", false)]
    [InlineData("0xa.0.0.0/8", false)]
    public void Networks_have_one_form(string text, bool ok) => Assert.Equal(ok, NameRules.Cidr(text) is null);

    [Fact]
    public void A_network_cannot_end_with_a_NUL_character() => Assert.NotNull(NameRules.Cidr("10.0.0.0/8\0"));

    [Fact]
    public void A_name_cannot_contain_a_NUL_character() => Assert.Equal("may not contain a NUL character", NameRules.PathSegment("a\0b"));

    [Fact]
    public void Metadata_without_a_name_is_refused_and_a_good_one_passes()
    {
        var bad = JsonNode.Parse("""{"metadata":{"namespace":"default","labels":{"a b":"c"}}}""")!.AsObject();
        var errors = ObjectMetaValidator.Validate(bad, namespaced: true, NameRules.Dns1123Subdomain).Select(e => e.ToString()).ToList();
        Assert.Equal("metadata.name: Required value: name or generateName is required", errors[0]);
        Assert.StartsWith("metadata.labels: Invalid value: \"a b\": name part must consist of", errors[1], StringComparison.Ordinal);
        var good = JsonNode.Parse(
            """{"metadata":{"namespace":"default","name":"x","labels":{"app":"web"},"finalizers":["example.com/f"]}}""")!.AsObject();
        Assert.Empty(ObjectMetaValidator.Validate(good, namespaced: true, NameRules.Dns1123Subdomain));
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(101, 1)]
    public void The_number_of_owners_is_limited(int owners, int errors)
    {
        var list = new JsonArray(
            [.. Enumerable.Range(0,
                owners).Select(i => new JsonObject { ["apiVersion"] = "v1", ["kind"] = "Pod", ["name"] = $"p{i}", ["uid"] = $"{i}" })]);
        var obj = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["namespace"] = "default",
                ["name"] = "x",
                ["ownerReferences"] = list,
            }
        };
        Assert.Equal(errors, ObjectMetaValidator.Validate(obj, namespaced: true, NameRules.Dns1123Subdomain).Count());
    }

    [Fact]
    public void Identity_cannot_change()
    {
        var old = JsonNode.Parse("""{"metadata":{"name":"x","uid":"1"}}""")!.AsObject();
        var now = JsonNode.Parse("""{"metadata":{"name":"x","uid":"2"}}""")!.AsObject();
        Assert.Equal("metadata.uid: Invalid value: \"2\": field is immutable",
            Assert.Single(ObjectMetaValidator.ValidateUpdate(now, old)).ToString());
    }
}
