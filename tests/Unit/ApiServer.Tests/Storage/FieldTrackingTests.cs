using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage.Registry;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed class FieldTrackingTests
{
    [Theory]
    [InlineData("nodes", "system:node:n1", "system:nodes", "stored")]
    [InlineData("persistentvolumeclaims", "system:serviceaccount:kube-system:mk-local-provisioner", "system:serviceaccounts", "stored")]
    [InlineData("nodes", "admin", "system:masters", "sent")]
    public void A_node_cannot_rewrite_managed_fields(string resource, string user, string group, string manager)
    {
        var context = Requests.Context(new InMemoryObjects(), "", resource, "update", user: Requests.User(user, group));

        var owners = new FieldTracking(context.Time).Owners(context, OwnedBy("sent"), OwnedBy("stored"));

        Assert.Equal(manager, (string?)Assert.Single(owners)!["manager"]);
    }

    private static ApiObject OwnedBy(string manager) => new(Requests.Json($$"""
        {"metadata":{"name":"n1","uid":"1","labels":{"a":"b"},"managedFields":[{"manager":"{{manager}}","operation":"Apply",
         "apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:labels":{"f:a":{} } } } }]} }
        """));
}
