using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>A client of autoscaling/v1 sets in annotations what only v2 has members for.</summary>
public sealed class AutoscalerAnnotationsTests
{
    [Fact]
    public void Metrics_in_annotations_follow_the_same_rules()
    {
        const string Metrics = """
            [{"type":"Object","object":{"describedObject":{"kind":"Namespace","name":"x/../../y","apiVersion":"v1"},
              "metric":{"name":"m"},"target":{"type":"Value","value":"1"}}}]
            """;
        var resource = HorizontalPodAutoscalerResource.V1;
        FieldError error = Assert.Single(resource.Strategy.Validate(Strategies.Context(resource), new ApiObject(WithMetrics(Metrics))));
        Assert.Equal("spec.metrics[0].object.describedObject.name", error.Path.ToString());
    }

    [Theory]
    [InlineData("""{"type":"Resource"}""")]
    [InlineData("""[{"type":"Pods","type":7}]""")]
    [InlineData("""[{"type":"Resource","resource":{"name":"memory","target":{"type":"AverageValue","averageValue":"much"}}}]""")]
    public void What_is_not_a_list_of_metrics_is_not_stored(string metrics)
    {
        JsonObject stored = HorizontalPodAutoscalerForm.ToV2(WithMetrics(metrics));
        Assert.Equal("cpu", (string?)stored["spec"]!["metrics"]!.AsArray().Single()!["resource"]!["name"]);
    }

    [Theory]
    [InlineData("", "metrics")]
    [InlineData("status", "conditions")]
    public void An_update_changes_either_the_spec_or_the_status(string subresource, string changed)
    {
        var (obj, old) = (new ApiObject(WithMetrics("[{}]")), new ApiObject(WithMetrics("[]")));
        obj.Edit()["metadata"]!["annotations"]!["autoscaling.alpha.kubernetes.io/conditions"] = "[{}]";
        var c = new RequestContext
        {
            User = null!,
            Verb = "update",
            Resource = HorizontalPodAutoscalerResource.V1,
            Time = null!,
            Objects = null!,
            Writer = null!,
            Services = null!,
        };
        if (subresource.Length == 0) c.Resource.Strategy.PrepareForUpdate(c, obj, old);
        else c.Resource.Strategy.PrepareForSubresourceUpdate(c, subresource, obj, old);
        var annotations = obj.Document["metadata"]!["annotations"]!.AsObject();
        Assert.Equal($"autoscaling.alpha.kubernetes.io/{changed}", Assert.Single(annotations, a => (string?)a.Value == "[{}]").Key);
    }

    [Fact]
    public void An_annotation_that_was_written_in_v2_does_not_become_a_metric() => Assert.Single(
        HorizontalPodAutoscalerForm.ToV2(HorizontalPodAutoscalerForm.ToV1(WithMetrics("[{},{}]")))["spec"]!["metrics"]!.AsArray());

    [Fact]
    public void Nothing_is_lost_on_the_way_through_v1()
    {
        var stored = JsonNode.Parse("""
            {"apiVersion":"autoscaling/v2","kind":"HorizontalPodAutoscaler","metadata":{"name":"web"},"newer":1,
             "spec":{"scaleTargetRef":{"kind":"Deployment","name":"web","newer":2},"minReplicas":1,"maxReplicas":3,"newer":3,
              "metrics":[{"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":50}}},
               {"type":"Resource","resource":{"name":"memory","target":{"type":"AverageValue","averageValue":"1Gi"}}}],
              "behavior":{"scaleUp":{"selectPolicy":"Min"}}},
             "status":{"observedGeneration":2,"lastScaleTime":"2026-01-01T00:00:00Z","currentReplicas":1,"desiredReplicas":2,"newer":4,
              "currentMetrics":[{"type":"Resource","resource":{"name":"cpu","current":{"averageValue":"1","averageUtilization":90}}}],
              "conditions":[{"type":"AbleToScale","status":"True","lastTransitionTime":"2026-01-01T00:00:00Z"}]}}
            """)!.AsObject();
        JsonObject back = HorizontalPodAutoscalerForm.ToV2(HorizontalPodAutoscalerForm.ToV1(stored));
        Assert.True(JsonNode.DeepEquals(stored, back), back.ToJsonString());
    }

    [Theory]
    [InlineData("[]", 80)]
    [InlineData("""[{"type":"Pods"}]""", null)]
    public void Admission_sees_the_default_target(string metrics, int? expected)
    {
        var obj = new ApiObject(WithMetrics(metrics));
        HorizontalPodAutoscalerResource.V1.Strategy.Default(obj);
        Assert.Equal(expected, (int?)obj.Document["spec"]!["targetCPUUtilizationPercentage"]);
    }

    [Theory]
    [InlineData("""[{"type":"Pods","Type":"Object"}]""", """[{"type":"Pods"}]""")]
    [InlineData("""[{"type":7}]""", null)]
    public void Admission_sees_only_what_is_stored_of_an_annotation(string metrics, string? expected)
    {
        var obj = new ApiObject(WithMetrics(metrics));
        HorizontalPodAutoscalerResource.V1.Strategy.Default(obj);
        Assert.Equal(expected, (string?)obj.Document["metadata"]!["annotations"]?["autoscaling.alpha.kubernetes.io/metrics"]);
    }

    /// <summary>The annotations are those of kube-apiserver.</summary>
    [Theory]
    [InlineData("object", "'target':{'kind':'Service','name':'s'},'metricName':'m','targetValue':'0','averageValue':'1'",
        "'describedObject':{'kind':'Service','name':'s'},'metric':{'name':'m'},'target':{'type':'AverageValue','averageValue':'1'}")]
    [InlineData("object", "'target':{'kind':'Service','name':'s'},'metricName':'m','targetValue':'1'",
        "'describedObject':{'kind':'Service','name':'s'},'metric':{'name':'m'},'target':{'type':'Value','value':'1'}")]
    [InlineData("pods", "'metricName':'m','targetAverageValue':'2','selector':{'matchLabels':{'a':'b'}}",
        "'metric':{'name':'m','selector':{'matchLabels':{'a':'b'}}},'target':{'type':'AverageValue','averageValue':'2'}")]
    [InlineData("external", "'metricName':'m','metricSelector':{'matchLabels':{'a':'b'}},'targetValue':'3'",
        "'metric':{'name':'m','selector':{'matchLabels':{'a':'b'}}},'target':{'type':'Value','value':'3'}")]
    [InlineData("containerResource", "'name':'cpu','targetAverageUtilization':4,'container':'c'",
        "'name':'cpu','container':'c','target':{'type':'Utilization','averageUtilization':4}")]
    public void Metrics_have_the_form_of_v1_in_annotations(string source, string inV1, string inV2)
    {
        string Metrics(string members) => $"[{{'type':'T','{source}':{{{members}}}}}]".Replace('\'', '"');

        JsonObject stored = HorizontalPodAutoscalerForm.ToV2(WithMetrics(Metrics(inV1)));
        string annotation = Annotation(HorizontalPodAutoscalerForm.ToV1(stored), "metrics");

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Metrics(inV2)), stored["spec"]!["metrics"]), stored.ToJsonString());
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Metrics(inV1)), JsonNode.Parse(annotation)), annotation);
    }

    [Fact]
    public void Behavior_and_current_metrics_have_the_form_of_v1_in_annotations()
    {
        const string Current = """[{"type":"Pods","pods":{"metricName":"m","currentAverageValue":"2"}}]""";
        JsonObject obj = WithMetrics("[]");
        JsonNode annotations = obj["metadata"]!["annotations"]!;
        annotations["autoscaling.alpha.kubernetes.io/behavior"] = """{"ScaleUp":{"SelectPolicy":"Min","Tolerance":null}}""";
        annotations["autoscaling.alpha.kubernetes.io/current-metrics"] = Current;

        JsonObject stored = HorizontalPodAutoscalerForm.ToV2(obj), back = HorizontalPodAutoscalerForm.ToV1(stored);

        Assert.Equal("Min", (string?)stored["spec"]!["behavior"]!["scaleUp"]!["selectPolicy"]);
        Assert.Equal("2", (string?)stored["status"]!["currentMetrics"]![0]!["pods"]!["current"]!["averageValue"]);
        Assert.Equal("""{"ScaleUp":{"SelectPolicy":"Min"}}""", Annotation(back, "behavior"));
        Assert.Equal(Current, Annotation(back, "current-metrics"));
    }

    private static string Annotation(JsonObject obj, string name) =>
        (string)obj["metadata"]!["annotations"]![$"autoscaling.alpha.kubernetes.io/{name}"]!;

    private static JsonObject WithMetrics(string metrics) => new()
    {
        ["apiVersion"] = "autoscaling/v1",
        ["kind"] = "HorizontalPodAutoscaler",
        ["metadata"] = new JsonObject
        {
            ["name"] = "web",
            ["annotations"] = new JsonObject { ["autoscaling.alpha.kubernetes.io/metrics"] = metrics },
        },
        ["spec"] = new JsonObject
        {
            ["maxReplicas"] = 3,
            ["scaleTargetRef"] = new JsonObject { ["apiVersion"] = "apps/v1", ["kind"] = "Deployment", ["name"] = "web" },
        },
    };
}
