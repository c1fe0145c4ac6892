using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests.Controllers.PodAutoscaling;

public sealed class PodAutoscalingTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly Tolerance Usual = new(0.1, 0.1);

    /// <param name="used">Milli-CPU of each pod; "-" has no metrics, "!" has just started.</param>
    [Theory]
    [InlineData(3, "500 500 500", 50, 3)] // on target
    [InlineData(3, "540 540 540", 50, 3)] // within the tolerance
    [InlineData(3, "600 600 600", 50, 4)]
    [InlineData(3, "1000 1000 1000", 50, 6)]
    [InlineData(3, "100 100 100", 50, 1)]
    [InlineData(3, "100 100 -", 50, 3)] // the missing pod counts as 100 %
    [InlineData(3, "900 900 -", 50, 4)] // the missing pod counts as 0 %
    [InlineData(3, "700 500 !", 50, 3)] // the starting pod turns it around
    [InlineData(4, "1000 1000 ! !", 50, 4)]
    public void Replicas_follow_the_utilization(int current, string used, int target, int expected)
    {
        var (pods, measures) = Pods(used);
        var goal = new UsageTarget(target, pods.ToDictionary(p => p.Name, _ => 1000L));
        var measured = MeasuredPods.Of(pods, measures, isCpu: true, new ReadinessRules(TimeSpan.FromMinutes(5), TimeSpan.FromSeconds(30)),
            Now);
        Assert.Equal(expected, ReplicaArithmetic.FromPods(current, measured, goal, goal.Measure(measured.Values)!.Value, Usual));
    }

    [Theory]
    [InlineData(2, 2, 30, 10, 6)]
    [InlineData(2, 1, 30, 10, 3)] // only ready pods carry the load
    [InlineData(2, 2, 10.5, 10, 2)]
    [InlineData(0, 0, 25, 10, 3)]
    [InlineData(1, 1, 1e300, 1, int.MaxValue)]
    public void One_value_for_all(int current, int ready, double value, double target, int expected) =>
        Assert.Equal(expected, ReplicaArithmetic.FromValue(current, ready, value, target, Usual));

    [Theory]
    [InlineData(2, 10, 4, "ScaleUpLimit")] // at most doubled, or four
    [InlineData(6, 30, 10, "TooManyReplicas")]
    [InlineData(5, 7, 7, "DesiredWithinRange")]
    public void Without_a_behavior_replicas_are_doubled_at_most(int current, int desired, int expected, string reason)
    {
        var limited = new ScalingLimits(Spec(null), TimeSpan.FromMinutes(5), new ScalingHistory([], []), Now).Apply(current, desired);
        Assert.Equal((expected, reason), (limited.Replicas, limited.Limit.Name));
    }

    [Fact]
    public void The_highest_recommendation_of_the_last_minutes_counts_when_replicas_are_removed()
    {
        var history = ScalingHistory.Start(8, Now.AddMinutes(-6)).Recommend(5, Now.AddMinutes(-2)).Recommend(3, Now.AddMinutes(-1));
        var limited = new ScalingLimits(Spec(null), TimeSpan.FromMinutes(5), history, Now).Apply(8, 2);
        Assert.Equal((5, "ScaleDownStabilized"), (limited.Replicas, limited.Stabilization.Name));
    }

    [Fact]
    public void Without_a_behavior_replicas_keep_growing_toward_a_peak_that_has_passed()
    {
        var history = ScalingHistory.Start(2, Now.AddSeconds(-20)).Recommend(20, Now.AddSeconds(-15));
        var limited = new ScalingLimits(Spec(null), TimeSpan.FromMinutes(5), history, Now).Apply(4, 4);
        Assert.Equal((8, "ScaleDownStabilized", "ScaleUpLimit"), (limited.Replicas, limited.Stabilization.Name, limited.Limit.Name));
    }

    [Theory]
    [InlineData("Max", 4, "ScaleDownLimit")] // 50 % of the 8 at the beginning of the minute
    [InlineData("Min", 6, "ScaleDownLimit")] // 1 pod, but 2 are gone already
    [InlineData("Disabled", 6, "ScaleDownLimit")]
    public void Policies_limit_the_change_within_a_period(string select, int expected, string reason)
    {
        var rules = new HPAScalingRules
        {
            SelectPolicy = select,
            StabilizationWindowSeconds = 0,
            Policies = [new() { Type = "Pods", Value = 1, PeriodSeconds = 60 }, new() { Type = "Percent", Value = 50, PeriodSeconds = 60 }],
        };
        var history = new ScalingHistory([], []).Change(12, 8, Now.AddMinutes(-2)).Change(8, 6, Now.AddSeconds(-30));
        var limited = new ScalingLimits(Spec(new HorizontalPodAutoscalerBehavior { ScaleDown = rules }), TimeSpan.FromMinutes(5), history,
            Now)
            .Apply(6, 1);
        Assert.Equal((expected, reason), (limited.Replicas, limited.Limit.Name));
    }

    private static HorizontalPodAutoscalerSpec Spec(HorizontalPodAutoscalerBehavior? behavior) =>
        new() { MinReplicas = 1, MaxReplicas = 10, Behavior = behavior };

    [Fact]
    public void A_pod_that_starts_with_the_end_of_the_calendar_is_starting()
    {
        var (pods, measures) = Pods("100");
        var status = new PodStatus { StartTime = DateTimeOffset.MaxValue, Conditions = [new() { Type = "Ready", Status = "True" }] };
        var rules = new ReadinessRules(TimeSpan.FromMinutes(5), TimeSpan.FromSeconds(30));
        Assert.Equal(["p0"], MeasuredPods.Of([pods[0] with { Status = status }], measures, isCpu: true, rules, Now).Unready);
    }

    [Theory]
    [InlineData("kubernetes.io/config.mirror", false)]
    [InlineData("other", true)]
    public void Mirror_pods_are_not_replicas(string annotation, bool expected)
    {
        var pod = new Pod { Metadata = new ObjectMeta { Annotations = new Dictionary<string, string> { [annotation] = "x" } } };
        Assert.Equal(expected, MeasuredPods.IsReplica(Scenario.AsKept(pod), Selector.Everything));
    }

    private static (Pod[] Pods, Dictionary<string, PodMeasure> Measures) Pods(string used)
    {
        var words = used.Split(' ');
        var pods = words.Select((w, i) => new Pod
        {
            Metadata = new ObjectMeta { Name = $"p{i}" },
            Status = new PodStatus
            {
                Phase = "Running",
                StartTime = new Time(Now.AddHours(w == "!" ? 0 : -1)),
                Conditions = [new PodCondition { Type = "Ready", Status = w == "!" ? "False" : "True",
                    LastTransitionTime = new Time(Now.AddHours(-1)) }],
            },
        }).Select(Scenario.AsKept).ToArray();
        var measures = words.Select((w, i) => (Name: $"p{i}", Word: w)).Where(w => w.Word != "-").ToDictionary(w => w.Name,
            w => new PodMeasure(w.Word == "!" ? 2000 : long.Parse(w.Word, System.Globalization.CultureInfo.InvariantCulture), Now,
                TimeSpan.FromSeconds(15)));
        return (pods, measures);
    }
}
