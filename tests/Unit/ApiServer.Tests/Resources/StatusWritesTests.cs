using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>
/// What a write to <c>status</c> changes besides. Kinds that came before Kubernetes confined such writes take metadata along.
/// </summary>
public sealed class StatusWritesTests
{
    public static TheoryData<string> Kinds =>
        [.. ResourceTable.All.Where(r => r.Subresource("status") is not null).Select(Strategies.NameOf)];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_spec_stays(string kind) => Assert.Equal(1, (int)Written(kind)["spec"]!["a"]!);

    [Theory]
    [InlineData("storage.k8s.io/v1/volumeattachments", "", "")]
    [InlineData("networking.k8s.io/v1/servicecidrs", "", "")]
    [InlineData("apps/v1/deployments", "", "x")]
    [InlineData("apps/v1/replicasets", "x", "x")]
    [InlineData("v1/nodes", "x", "x")]
    public void Metadata_stays_but_for_the_older_kinds(string kind, string label, string annotation)
    {
        JsonNode metadata = Written(kind)["metadata"]!;
        Assert.Equal(label, (string?)metadata["labels"]?["k"] ?? "");
        Assert.Equal(annotation, (string?)metadata["annotations"]?["k"] ?? "");
    }

    private static JsonObject Written(string kind)
    {
        ResourceDescriptor resource = Strategies.Named(kind);
        var old = new ApiObject(Requests.Json("""{"metadata":{"name":"x"},"spec":{"a":1}}"""));
        var obj = new ApiObject(Requests.Json("""{"metadata":{"name":"x","labels":{"k":"x"},"annotations":{"k":"x"}},"spec":{"a":2}}"""));
        resource.Strategy.PrepareForSubresourceUpdate(Strategies.Context(resource, "status"), "status", obj, old);
        return obj.Document;
    }
}
