using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Resources.Apps;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ApiServer.Tests.Registry;

public sealed class ResourceListsTests
{
    [Theory]
    [InlineData("100u", null, "1m")]
    [InlineData("1999999999n", "1", "2")]
    [InlineData("1e-6", null, "1e-3")]
    [InlineData("-1500u", null, "-2m")]
    [InlineData("1Gi", null, "1Gi")]
    [InlineData("100u", "100u", "100u")]
    public void An_amount_is_rounded_unless_the_object_is_stored_with_a_finer_one(string sent, string? stored, string expected) =>
        Assert.Equal(expected, Defaulted(SetWith(sent), stored is null ? null : SetWith(stored)));

    [Fact]
    public void A_replica_set_keeps_the_amounts_of_its_deployment() =>
        Assert.Equal("100u", Defaulted(SetWith("100u", """{"kind":"Deployment","name":"d","uid":"u","controller":true}"""), null));

    private static string Defaulted(ApiObject obj, ApiObject? old)
    {
        DocumentRules.Default(ReplicaSetResource.Descriptor, obj, old);
        return obj.As<ReplicaSet>().Spec!.Template!.Spec!.Containers[0].Resources!.Limits!["cpu"].Text;
    }

    private static ApiObject SetWith(string cpu, string owner = "") => new(Requests.Json($$"""
        {"metadata":{"name":"r","ownerReferences":[{{owner}}]},
         "spec":{"template":{"spec":{"containers":[{"name":"a","resources":{"limits":{"cpu":"{{cpu}}"} } }]} } } }
        """));
}
