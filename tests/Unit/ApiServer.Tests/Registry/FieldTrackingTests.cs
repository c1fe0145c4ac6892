using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Writes;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;

namespace MiniKube.ApiServer.Tests.Registry;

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

    [Theory]
    [InlineData("", "nodes", "system:node:n1", "system:nodes", false)]
    [InlineData("", "nodes", "admin", "system:masters", true)]
    [InlineData("storage.k8s.io", "volumeattachments", "admin", "system:masters", false)]
    public void A_label_that_is_repeated_in_an_apply_to_the_status_stays_only_if_the_writer_may_own_it(
        string apiGroup, string resource, string user, string group, bool stays)
    {
        var usual = Requests.Context(new InMemoryObjects(), apiGroup, resource);
        var tracking = new FieldTracking(usual.Time);
        var ofStatus = tracking.Write(new RequestContext
        {
            User = Requests.User(user, group),
            Verb = "patch",
            IsApply = true,
            Resource = usual.Resource,
            Subresource = "status",
            Time = usual.Time,
            Objects = usual.Objects,
            Writer = usual.Writer,
            Services = usual.Services,
        });
        var ofOwner = tracking.Write(usual) with { Manager = "owner" };
        var labelled = Requests.Json("""{"metadata":{"name":"n1","labels":{"a":"b"}}}""");

        var live = FieldManager.Apply(null, labelled, ofOwner, force: false);
        live = FieldManager.Apply(live, labelled, ofStatus, force: false);
        live = FieldManager.Apply(live, Requests.Json("""{"metadata":{"name":"n1"}}"""), ofOwner, force: false);

        Assert.Equal(stays, live["metadata"]!["labels"]?["a"] is not null);
    }

    [Theory]
    [InlineData("nodes", "system:node:n1", "system:nodes", true)]
    [InlineData("persistentvolumeclaims", "system:serviceaccount:kube-system:mk-local-provisioner", "system:serviceaccounts", true)]
    [InlineData("nodes", "admin", "system:masters", false)]
    public void A_node_cannot_pad_an_object_until_its_managed_fields_are_dropped(string resource, string user, string group, bool refused)
    {
        var context = Requests.Context(new InMemoryObjects(), "", resource, "patch", user: Requests.User(user, group));
        var (old, padded) = (OwnedBy("stored"), OwnedBy("stored"));
        padded.Edit()["metadata"]!["annotations"] =
            new JsonObject(Enumerable.Range(0, JsonLimits.ObjectValues / 2).Select(i => KeyValuePair.Create($"{i:x}", (JsonNode?)"")));

        DocumentRules.SetManagedFields(context, padded, new FieldTracking(context.Time).Owners(context, padded, old));
        var error = (StatusException?)Record.Exception(() => WriterLimits.Check(context, padded, old));

        Assert.Equal(refused ? 413 : null, error?.Code);
        Assert.Equal(refused, padded.Metadata.Has("managedFields"));
    }

    private static ApiObject OwnedBy(string manager) => new(Requests.Json($$"""
        {"metadata":{"name":"n1","uid":"1","labels":{"a":"b"},"managedFields":[{"manager":"{{manager}}","operation":"Apply",
         "apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:labels":{"f:a":{} } } } }]} }
        """));
}
