using System.Net;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.PodAutoscaling;

/// <summary>The expected values are those of kube-controller-manager 1.36.2.</summary>
public sealed class MetricEvaluationTests
{
    private const string Fifty = """{"items":[{"value":"50","timestamp":"2026-01-01T12:00:00Z"}]}""";

    private static readonly MetricSpec Queue = new()
    {
        Type = "External",
        External = new()
        {
            Metric = new() { Name = "queue", Selector = new LabelSelector { MatchLabels = App } },
            Target = new() { Type = "Value", Value = Quantity.Parse("10") },
        },
    };

    private static readonly MetricSpec Cpu = new()
    {
        Type = "Resource",
        Resource = new() { Name = "cpu", Target = new() { Type = "Utilization", AverageUtilization = 50 } },
    };

    [Fact]
    public async Task A_target_without_pods_gets_no_proposal()
    {
        var failure = await Assert.ThrowsAsync<MetricException>(() => EvaluateAsync(Queue, Fifty));

        Assert.Equal("unable to calculate ready pods: no pods returned by selector while calculating replica count", failure.Message);
        Assert.Equal($"failed to get queue external metric value: failed to get external metric queue: {failure.Message}",
            MetricEvaluation.Summary(Queue, failure));
    }

    [Fact]
    public async Task An_external_metric_is_named_with_its_selector()
    {
        var proposal = await EvaluateAsync(Queue, Fifty, Pod("a"));

        Assert.Equal(5, proposal.Replicas);
        Assert.Equal("external metric queue(&LabelSelector{MatchLabels:map[string]string{app: web,},"
            + "MatchExpressions:[]LabelSelectorRequirement{},})", proposal.Name);
    }

    [Fact]
    public async Task Missing_metrics_are_reported_with_each_step_that_has_failed()
    {
        var failure = await Assert.ThrowsAsync<MetricException>(() => EvaluateAsync(Cpu, """{"items":[]}""", Pod("a")));

        Assert.Equal("failed to get cpu utilization: unable to get metrics for resource cpu: no metrics returned from resource metrics API",
            failure.Message);
    }

    [Theory]
    [InlineData("memory", "1Mi", "3Mi", "4Mi")]
    [InlineData("ephemeral-storage", "1100u", "1100u", "4m")]
    public async Task The_use_of_containers_is_rounded_and_added(string resource, string first, string second, string expected)
    {
        var target = new MetricTarget { Type = "AverageValue", AverageValue = Quantity.Parse("1") };
        var metric = new MetricSpec { Type = "Resource", Resource = new() { Name = resource, Target = target } };
        var answer = $$$"""
            {"items":[{"metadata":{"name":"a"},"containers":[{"usage":{"{{{resource}}}":"{{{first}}}"}},
                                                             {"usage":{"{{{resource}}}":"{{{second}}}"}}]}]}
            """;

        var proposal = await EvaluateAsync(metric, answer, Pod("a"));

        Assert.Equal(expected, proposal.Status.Resource!.Current!.AverageValue.ToString());
    }

    private static async Task<MetricProposal> EvaluateAsync(MetricSpec metric, string answer, params Pod[] pods)
    {
        await using var client = LargeResponseTests.Client(answer, HttpStatusCode.OK);
        var readiness = new ReadinessRules(TimeSpan.Zero, TimeSpan.Zero);
        var time = new FakeTimeProvider(Now);
        var evaluation = new MetricEvaluation(new MetricsReader(client), (_, _) => Task.FromResult(""), readiness, time);
        return await evaluation.EvaluateAsync(metric, new ScaledTarget("default", 6, 6, "app=web", pods), new(0.1, 0.1), default);
    }
}
