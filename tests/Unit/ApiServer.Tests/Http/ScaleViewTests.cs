using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Http.Subresources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class ScaleViewTests
{
    [Fact]
    public void ADeploymentIsShownAsAScaleAndTakesItsReplicas()
    {
        var deployment = new ApiObject(JsonNode.Parse("""
            {"metadata":{"name":"web","namespace":"ns","uid":"u","resourceVersion":"7","labels":{"a":"b"}},
             "spec":{"replicas":3,"selector":{"matchLabels":{"b":"2","a":"1"},"matchExpressions":[{"key":"c","operator":"In","values":["x","y"]}]}},
             "status":{"replicas":2}}
            """)!.AsObject());

        Scale scale = ScaleView.Of(deployment, new ScalePaths());

        Assert.Equal((3, 2, "a=1,b=2,c in (x,y)"), (scale.Spec!.Replicas!.Value, scale.Status!.Replicas, scale.Status.Selector!));
        Assert.Null(scale.Metadata!.Labels);
        ScaleView.Write(scale with { Spec = new ScaleSpec { Replicas = 5 } }, deployment, new ScalePaths());
        Assert.Equal(5, (int)deployment.Document["spec"]!["replicas"]!);
    }

    [Fact]
    public void ASelectorInACustomResourceCanHaveAnyForm() => Assert.Equal("1,a=2", ScaleView.SelectorText(
        JsonNode.Parse("""{"matchLabels":{"a":2},"matchExpressions":[null,3,{"key":1,"operator":4,"values":[5]}]}""")));

    [Fact]
    public void NegativeReplicasAreRefused()
    {
        var scale = new Scale { Spec = new ScaleSpec { Replicas = -1 } };

        Assert.Contains("must be greater than or equal to 0",
            Assert.Throws<StatusException>(() => ScaleView.Write(scale, new ApiObject(new JsonObject()), new ScalePaths())).Message,
            StringComparison.Ordinal);
    }
}
