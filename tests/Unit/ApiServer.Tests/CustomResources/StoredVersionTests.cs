using System.Text;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ApiServer.Tests.CustomResources;

public sealed class StoredVersionTests
{
    [Theory]
    [InlineData("""{"strategy":"None"}""")]
    [InlineData("""{"strategy":"Webhook","webhook":{"clientConfig":{"url":"https://example.com"},"conversionReviewVersions":["v1"]}}""")]
    public void An_object_gets_the_defaults_of_its_own_version_before_it_is_converted(string conversion)
    {
        var definition = ApiJson.Deserialize<CustomResourceDefinition>(Encoding.UTF8.GetBytes($$$"""
            {"metadata":{"name":"things.example.com"},"status":{"acceptedNames":{"plural":"things","kind":"Thing"}},
             "spec":{"group":"example.com","scope":"Cluster","names":{"plural":"things","kind":"Thing"},"conversion":{{{conversion}}},
              "versions":[
               {"name":"v1","served":true,"storage":true,
                "schema":{"openAPIV3Schema":{"properties":{"a":{"type":"integer","default":1} } } } },
               {"name":"v2","served":true,"storage":false,"schema":{"openAPIV3Schema":{"properties":{"a":{"type":"integer"} } } } }]}}
            """));
        var v2 = CustomResourceDescriptors.Of(definition, v => definition.Spec!.Versions.Single(x => x.Name == v).Schema!.OpenAPIV3Schema!,
            FakeWebhook.Clients(new InMemoryObjects()))[1];
        Assert.Equal(1, (int?)v2.StoredAs!.FromStored(Requests.Json("""{"apiVersion":"example.com/v1"}"""))["a"]);
    }

    [Fact]
    public void Unknown_metadata_in_a_default_is_dropped()
    {
        var definition = Definition("""
            {"strategy":"None"},"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object",
             "properties":{"e":{"type":"object","x-kubernetes-embedded-resource":true,"x-kubernetes-preserve-unknown-fields":true,
              "default":{"apiVersion":"v1","kind":"X","metadata":{"name":"n","unknown":1}}}}}}}]
            """);
        var v1 = CustomResourceDescriptors.Of(definition, _ => definition.Spec!.Versions[0].Schema!.OpenAPIV3Schema!,
            FakeWebhook.Clients(new InMemoryObjects()))[0];
        var errors = new FieldErrors();

        DefaultRules.Check(v1.Schema, FieldPath.Root, new(1000), errors);

        Assert.Empty(errors);
        Assert.Equal("""{"name":"n"}""",
            v1.StoredAs!.FromStored(Requests.Json("""{"apiVersion":"example.com/v1"}"""))["e"]!["metadata"]!.ToJsonString());
    }

    [Fact]
    public void A_definition_is_served_but_not_established_while_its_bundle_is_a_placeholder()
    {
        var waiting = new UsedNames().Decide(Definition("""
            {"strategy":"Webhook","webhook":{"clientConfig":{"url":"https://example.com","caBundle":"Cg=="}}}
            """), default);
        var repaired = new UsedNames().Decide(waiting with { Spec = waiting.Spec! with { Conversion = null } }, default);

        Assert.Contains(waiting.Status!.Conditions!, c => c is { Type: "Established", Status: "False", Reason: "InvalidCABundle" });
        Assert.True(waiting.Status.IsServed());
        Assert.True(repaired.Status.Has(DefinitionStatus.Established));
    }

    private static CustomResourceDefinition Definition(string conversion) =>
        ApiJson.Deserialize<CustomResourceDefinition>(Encoding.UTF8.GetBytes($$$"""
            {"metadata":{"name":"things.example.com"},"status":{"acceptedNames":{"plural":"things","kind":"Thing"}},
             "spec":{"group":"example.com","scope":"Cluster","names":{"plural":"things","kind":"Thing"},"conversion":{{{conversion}}} }}
            """));
}
