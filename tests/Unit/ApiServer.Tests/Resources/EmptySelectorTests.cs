using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>An empty selector matches everything, so adding one changes an immutable field.</summary>
public sealed class EmptySelectorTests
{
    [Fact]
    public async Task An_update_cannot_extend_the_anti_affinity_of_a_pod_to_all_namespaces()
    {
        const string Required = "requiredDuringSchedulingIgnoredDuringExecution";
        RequestContext c = Strategies.Context(Strategies.Named("v1/pods"));
        JsonObject old = await Strategies.CreateAsync(c, Requests.Json($$"""
            {"metadata": {"name": "p", "resourceVersion": "1"}, "spec": {"containers": [{"name": "a", "image": "x"}],
             "affinity": {"podAntiAffinity": {"{{Required}}": [{"topologyKey": "a", "labelSelector": {} }]} } } }
            """));
        var pod = (JsonObject)old.DeepClone();
        pod["spec"]!["affinity"]!["podAntiAffinity"]![Required]![0]!["namespaceSelector"] = new JsonObject();

        string errors = await Strategies.UpdateErrorsAsync(c, new(pod), new(old));

        Assert.StartsWith("spec: Forbidden: pod updates may not change", errors, StringComparison.Ordinal);
    }
}
