using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.CustomResources;

public sealed class UnreadableSchemaTests
{
    [Fact]
    public async Task A_schema_that_cannot_be_read_affects_only_its_own_resource()
    {
        var objects = new InMemoryObjects();
        objects.With("apiextensions.k8s.io", "customresourcedefinitions", """
            {"metadata":{"name":"things.example.com"},
             "spec":{"group":"example.com","scope":"Cluster","names":{"plural":"things","kind":"Thing"},
              "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"required":5}}}]},
             "status":{"acceptedNames":{"plural":"things","kind":"Thing"}}}
            """);
        var stored = await objects.SnapshotAsync(objects.Resource("apiextensions.k8s.io", "customresourcedefinitions"), default);
        var definition = Assert.Single(KnownDefinition.All(stored));
        var things = Assert.Single(CustomResourceDescriptors.Of(definition.Object, definition.ReadSchema, FakeWebhook.Clients(objects)));
        Assert.Contains("things.example.com", Assert.Throws<StatusException>(() => things.Schema).Message, StringComparison.Ordinal);

        var http = new DefaultHttpContext { Request = { Method = "GET", Path = "/openapi/v3" } };
        await new OpenApiEndpoints([things.Type], "v1.36.0").HandleAsync(http);
        Assert.Equal(StatusCodes.Status200OK, http.Response.StatusCode);
    }
}
