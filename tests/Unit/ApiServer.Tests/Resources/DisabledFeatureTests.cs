using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>The fields of features that Kubernetes disables by default are dropped, unless the stored object has them.</summary>
public sealed class DisabledFeatureTests
{
    private const string Workload = "{'spec':{'template':{'spec':#}}}";
    private const string Claim = "{'kind':'PersistentVolumeClaim','name':'a'}";

    [Theory]
    [InlineData("v1/pods", "{'spec':#}")]
    [InlineData("v1/podtemplates", "{'template':{'spec':#}}")]
    [InlineData("v1/replicationcontrollers", Workload)]
    [InlineData("apps/v1/daemonsets", Workload)]
    [InlineData("apps/v1/deployments", Workload)]
    [InlineData("apps/v1/replicasets", Workload)]
    [InlineData("apps/v1/statefulsets", Workload)]
    [InlineData("batch/v1/jobs", Workload)]
    [InlineData("batch/v1/cronjobs", "{'spec':{'jobTemplate':" + Workload + "}}")]
    public void A_pod_spec_loses_them(string resource, string around) => Check(resource, around,
        """
        {'schedulingGroup':{},'containers':[{'lifecycle':{'stopSignal':'SIGHUP'}}],
         'initContainers':[{'lifecycle':{'stopSignal':'SIGHUP','preStop':{}}}],
         'volumes':[{'projected':{'sources':[{'podCertificate':{'user':1}}],'defaultUser':1}}]}
        """,
        """
        {'containers':[{}],'initContainers':[{'lifecycle':{'preStop':{}}}],
         'volumes':[{'projected':{'sources':[{'podCertificate':{}}]}}]}
        """);

    [Theory]
    [InlineData("v1/pods", "{'status':#}", "{'nodeAllocatableResourceClaimStatuses':[{}]}", "{}")]
    [InlineData("v1/pods", "{'status':{'containerStatuses':[{'volumeMounts':[#]}]}}", "{'volumeStatus':{}}", "{}")]
    [InlineData("coordination.k8s.io/v1/leases", "{'spec':#}", "{'strategy':'a','preferredHolder':'b'}", "{}")]
    [InlineData("resource.k8s.io/v1/resourceslices", "{'spec':{'devices':[#]}}",
        "{'nodeAllocatableResources':{'a':{}},'attributes':{'a':{'int':1,'ints':[1]},'b':{'strings':['c']}}}",
        "{'attributes':{'a':{'int':1},'b':{}}}")]
    public void Other_parts_lose_them(string resource, string around, string sent, string stored) => Check(resource, around, sent, stored);

    [Theory]
    [InlineData("{'dataSource':{'kind':'Other','name':'a'}}", null)]
    [InlineData("{'dataSource':{'apiGroup':'example.com','kind':'Other','name':'a'}}", null)]
    [InlineData("{'dataSourceRef':{'kind':'PersistentVolumeClaim','name':'a','namespace':'b'}}", null)]
    [InlineData("{'dataSource':" + Claim + ",'dataSourceRef':{'kind':'PersistentVolumeClaim','name':'c','namespace':'b'}}", "a")]
    [InlineData("{'dataSource':{'apiGroup':'snapshot.storage.k8s.io','kind':'VolumeSnapshot','name':'a'}}", "a")]
    [InlineData("{'dataSourceRef':{'apiGroup':'example.com','kind':'Other','name':'a'}}", "a")]
    public void A_claim_loses_a_source_that_is_not_supported(string spec, string? source)
    {
        string claim = $"{{'spec':{spec}}}";

        JsonNode created = Write("v1/persistentvolumeclaims", claim, null)["spec"]!;
        JsonNode updated = Write("v1/persistentvolumeclaims", claim, claim)["spec"]!;

        Assert.Equal((source, source), ((string?)created["dataSource"]?["name"], (string?)created["dataSourceRef"]?["name"]));
        Assert.All(Json(spec), member => Assert.Equal((string?)member.Value!["name"], (string?)updated[member.Key]?["name"]));
    }

    [Fact]
    public void The_replica_set_of_a_deployment_has_the_same_template()
    {
        const string Set = "{'metadata':{'ownerReferences':[{'controller':true}]},'spec':{'template':{'spec':{'schedulingGroup':{}}}}}";
        Assert.Equal(Json(Set).ToJsonString(), Write("apps/v1/replicasets", Set, null).ToJsonString());
    }

    private static void Check(string resource, string around, string sent, string stored)
    {
        (sent, stored) = (around.Replace("#", sent, StringComparison.Ordinal), around.Replace("#", stored, StringComparison.Ordinal));

        Assert.Equal(Json(stored).ToJsonString(), Write(resource, sent, old: null).ToJsonString());
        Assert.Equal(Json(stored).ToJsonString(), Write(resource, sent, old: stored).ToJsonString());
        Assert.Equal(Json(sent).ToJsonString(), Write(resource, sent, old: sent).ToJsonString());
    }

    private static JsonObject Write(string resource, string sent, string? old)
    {
        var obj = new ApiObject(Json(sent));
        Strategies.Named(resource).Strategy
            .DropDisabledFields(Strategies.Context(Strategies.Named(resource)), obj, old is null ? null : new ApiObject(Json(old)));
        return obj.Document;
    }

    private static JsonObject Json(string text) => JsonNode.Parse(text.Replace('\'', '"'))!.AsObject();
}
