using System.Text;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.Machinery.Api;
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
}
